# Two kinds of death for the masters, in turn, six faults in all: redis-k8s-chaos run docs/plans/campaign.yaml
apiVersion: redis-k8s-chaos/v1
provider: {name: embedded}
setup: {topology: cluster, nodeTimeout: 2s}
faults:
  away: 2s
  repetitions: 3
  steps:
    - fault: master-delete
      target: any-master # drawn by the seed; the draw is in the report
    - fault: process-kill
      target: master-of:hits
      pause: 1s
seed: 7
