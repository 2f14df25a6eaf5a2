# CloudPirates' redis chart as a Redis Cluster of three masters with a replica each.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 7}
setup:
  chart: oci://registry-1.docker.io/cloudpirates/redis
  chartVersion: 0.34.18
  set:
    - architecture=cluster
    - replicaCount=6
    - clusterReplicaCount=1
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
