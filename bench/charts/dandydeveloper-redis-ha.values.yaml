# A running installation needs a migration first, or its servers restart empty: docs/reference/charts.md

redis:
  config:
    # process-kill: the master restarts from its own files, and its replicas copy that state.
    appendonly: "yes"
