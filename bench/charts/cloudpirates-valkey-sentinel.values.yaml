# A running installation needs a migration first, or its servers restart empty: docs/reference/charts.md

config:
  extraConfig:
    # process-kill: the master restarts from its own files, and its replicas copy that state.
    - appendonly yes
    # partition: an isolated master refuses writes before a replica is promoted.
    - min-replicas-to-write 1
    - min-replicas-max-lag 3
    # process-kill: the fence refuses writes until a replica has synced again.
    - repl-diskless-sync-delay 0
sentinel:
  # process-kill: the container must return before an election. A later return can still lose writes.
  downAfterMilliseconds: 5000
