# groundhog2k's redis chart with Sentinels.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 4}
setup:
  chart: redis
  repo: https://groundhog2k.github.io/helm-charts
  chartVersion: 2.4.4
  set:
    - haMode.enabled=true
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
