# CloudPirates' valkey chart with Sentinels, and its HAProxy for the master.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 4}
setup:
  chart: oci://registry-1.docker.io/cloudpirates/valkey
  chartVersion: 0.25.5
  set:
    - architecture=replication
    - sentinel.enabled=true
    - sentinel.masterProxy.enabled=true
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
