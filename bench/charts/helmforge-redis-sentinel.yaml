# HelmForge's redis chart with Sentinels in pods of their own.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 4}
setup:
  chart: redis
  repo: https://repo.helmforge.dev
  chartVersion: 2.0.0
  set:
    - architecture=sentinel
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
