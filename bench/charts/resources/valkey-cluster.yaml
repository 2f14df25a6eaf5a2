apiVersion: valkey.io/v1alpha1
kind: ValkeyCluster
metadata: {name: cache}
spec:
  shards: 3
  replicas: 1
  scheduling:
    node:
      spread:
        shard: {mode: Required}
        primaries: {mode: Preferred}
