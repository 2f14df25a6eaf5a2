# A running StatefulSet cannot get claims, so install a new release: docs/reference/charts.md

haMode:
  # plain-delete, rolling-restart, node-stop: a new Sentinel replaces the entry with its host name.
  useDnsNames: true
storage:
  # all-delete: the data outlives the pods.
  requestedSize: 1Gi
# process-kill: the master restarts from its own files, and its replicas copy that state.
redisConfig: |
  appendonly yes
