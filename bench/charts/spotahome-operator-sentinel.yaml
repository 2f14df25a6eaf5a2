# Spotahome's operator, with three servers and three Sentinels. This version has no Service for the master.
apiVersion: redis-k8s-chaos/v1
provider: {name: kind, nodes: 4}
setup:
  steps:
    - chart: redis-operator
      repo: https://spotahome.github.io/redis-operator
      chartVersion: 3.2.9
      namespace: redis-operator
  manifests: bench/charts/resources/redis-failover.yaml
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
