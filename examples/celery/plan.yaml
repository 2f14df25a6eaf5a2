# In this folder:
#   docker build -t example-celery:1 .
#   redis-k8s-chaos run plan.yaml --provider kind --load-image example-celery:1
apiVersion: redis-k8s-chaos/v1
setup:
  manifests: [sentinel.yaml, app.yaml]
faults:
  name: blackhole
  failovers: 1
assert:
  outageBudget: 20s
