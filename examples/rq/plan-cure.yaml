# In this folder:
#   docker build -t example-rq:1 .
#   redis-k8s-chaos run plan-cure.yaml --provider kind --load-image example-rq:1
apiVersion: redis-k8s-chaos/v1
setup:
  manifests: [sentinel.yaml, app.yaml, cure.yaml]
faults:
  name: blackhole
  failovers: 1
assert:
  # If the fault hits a job in flight, the worker can need about 25 s and miss this budget.
  outageBudget: 20s
