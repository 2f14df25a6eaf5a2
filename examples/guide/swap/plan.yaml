apiVersion: redis-k8s-chaos/v1
setup:
  manifests: redis.yaml
  onlyRedis: true
