# Freshworks' fork of Spotahome's operator, with three servers and three Sentinels.
apiVersion: redis-k8s-chaos/v1
provider: {name: kind, nodes: 4}
setup:
  steps:
    - chart: oci://ghcr.io/freshworks-oss/charts/redis-operator
      chartVersion: 3.3.4
      namespace: redis-operator
  manifests: bench/charts/resources/redis-failover.yaml
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
