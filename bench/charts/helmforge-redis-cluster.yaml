# HelmForge's redis chart as a Redis Cluster of three masters with a replica each.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 7}
setup:
  chart: redis
  repo: https://repo.helmforge.dev
  chartVersion: 2.0.0
  set:
    - architecture=cluster
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
