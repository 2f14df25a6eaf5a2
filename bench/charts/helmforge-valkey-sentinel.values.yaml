# A running StatefulSet cannot get claims, so install a new release: docs/reference/charts.md

sentinel:
  gracefulFailover:
    # plain-delete: the chart's handover does not pause writes. Without it, writes stop with the master.
    enabled: false
node:
  persistence:
    # all-delete: the data outlives the pods.
    enabled: true
