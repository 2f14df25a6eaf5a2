apiVersion: databases.spotahome.com/v1
kind: RedisFailover
metadata: {name: cache}
spec:
  redis: {replicas: 3}
  sentinel: {replicas: 3}
