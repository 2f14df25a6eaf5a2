# DandyDeveloper's redis-ha chart, which always has Sentinels, and its HAProxy for the master.
apiVersion: redis-k8s-chaos/v1
provider: {nodes: 5} # a fourth worker has room for the new HAProxy pod of a rollout
setup:
  chart: redis-ha
  repo: https://dandydeveloper.github.io/charts
  chartVersion: 4.39.0
  set:
    - haproxy.enabled=true
faults: {claims: [one-pod, all]}
workload: {rate: 60, clients: [none]}
