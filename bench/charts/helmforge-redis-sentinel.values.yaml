sentinel:
  gracefulFailover:
    # plain-delete: the chart's handover does not pause writes. Without it, writes stop with the master.
    enabled: false
