# A replica is lost while the line to another shard's master is bad: redis-k8s-chaos run docs/plans/overlap.yaml
apiVersion: redis-k8s-chaos/v1
provider: {name: embedded}
setup: {topology: cluster, nodeTimeout: 2s}
faults:
  steps:
    - fault: loss
      target: master-of-slot:0
    - fault: replica-delete
      target: replica-of-slot:16383
      overlap: true # begins once the first one has hit, and ends before it
      pause: 1s
seed: 7
