# A running installation needs a migration first, or its servers restart empty: docs/reference/charts.md

# process-kill: the master restarts from its own files, and its replicas copy that state.
extraConfig: appendonly yes
sentinel:
  # process-kill: the container must return before an election. A later return can still lose writes.
  downAfterMilliseconds: 5000
