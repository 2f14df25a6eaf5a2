# The same set-up as bitnami-redis-sentinel.yaml, for an app that knows only the master's Service.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 4}
setup:
  chart: oci://registry-1.docker.io/bitnamicharts/redis
  chartVersion: 23.1.1
  set:
    - architecture=replication
    - sentinel.enabled=true
    - sentinel.masterService.enabled=true
    - rbac.create=true
    - replica.automountServiceAccountToken=true
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none], through: redis-master}
