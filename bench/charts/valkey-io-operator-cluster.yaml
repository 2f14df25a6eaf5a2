# valkey-io's operator with a Valkey Cluster of three masters with a replica each.
apiVersion: redis-k8s-chaos/v1
provider: {name: kind, nodes: 4}
setup:
  steps:
    - chart: valkey-operator
      repo: https://valkey.io/valkey-helm
      chartVersion: 0.4.0
      namespace: valkey-operator-system
  manifests: bench/charts/resources/valkey-cluster.yaml
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
