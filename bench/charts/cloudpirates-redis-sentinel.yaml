# CloudPirates' redis chart with Sentinels.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 4}
setup:
  chart: oci://registry-1.docker.io/cloudpirates/redis
  chartVersion: 0.34.18
  set:
    - architecture=replication
    - sentinel.enabled=true
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
