# A running installation needs a migration first, or its servers restart empty: docs/reference/charts.md

# process-kill, node-stop: the master restarts from its own files, and its replicas copy that state.
valkeyConfig: appendonly yes
