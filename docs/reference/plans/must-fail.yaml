# All pods at once, which the shipped cluster does not survive: a pass as long as it fails in the known way.
apiVersion: redis-k8s-chaos/v1
provider: {name: embedded}
setup: {topology: cluster, nodeTimeout: 2s}
faults:
  name: all-delete # held, so that all are down at one moment: one that is back early tells the others its address
assert:
  mustFail: [topology-converged]
