# valkey-io's valkey chart with Sentinel, whose own password is required.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 4}
setup:
  chart: valkey
  repo: https://valkey.io/valkey-helm
  chartVersion: 1.1.1
  set:
    - replica.enabled=true
    - persistence.enabled=true
    - persistence.size=5Gi
    - sentinel.enabled=true
    - sentinel.password=only-for-this-test
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
