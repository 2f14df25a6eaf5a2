# Bitnami's valkey chart with Sentinels, and its experimental Service for the master.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 4}
setup:
  chart: oci://registry-1.docker.io/bitnamicharts/valkey
  chartVersion: 4.0.2
  set:
    - architecture=replication
    - sentinel.enabled=true
    - sentinel.service.createPrimary=true
    - rbac.create=true
    - replica.automountServiceAccountToken=true
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
