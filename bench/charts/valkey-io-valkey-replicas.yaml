# valkey-io's valkey chart with replicas, which nothing promotes.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 4}
setup:
  chart: valkey
  repo: https://valkey.io/valkey-helm
  chartVersion: 0.11.0
  set:
    - replica.enabled=true
    - replica.persistence.size=5Gi
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
