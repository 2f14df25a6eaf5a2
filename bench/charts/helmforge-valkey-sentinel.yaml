# HelmForge's valkey chart with Sentinels in pods of their own.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 4}
setup:
  chart: valkey
  repo: https://repo.helmforge.dev
  chartVersion: 2.0.3
  set:
    - architecture=sentinel
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
