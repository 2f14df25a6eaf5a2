image: redis:7.4

persistence:
  enabled: false
  size: 2Gi
