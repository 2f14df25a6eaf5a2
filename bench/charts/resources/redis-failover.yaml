# The operator's default is to pull always, which rules out --load-image.
apiVersion: databases.spotahome.com/v1
kind: RedisFailover
metadata: {name: cache}
spec:
  redis: {replicas: 3, imagePullPolicy: IfNotPresent}
  sentinel: {replicas: 3, imagePullPolicy: IfNotPresent}
