# In this folder:
#   docker build -t example-cached-page:1 .
#   redis-k8s-chaos run plan.yaml --provider kind --load-image example-cached-page:1
apiVersion: redis-k8s-chaos/v1
setup:
  manifests: [sentinel.yaml, app.yaml]
faults:
  name: blackhole
  failovers: 1
probes:
  - name: page
    url: http://web/
    expect: Price
    # A cache is optional, so the page should not wait for the failover.
    outageBudget: 2s
assert:
  outageBudget: 20s
