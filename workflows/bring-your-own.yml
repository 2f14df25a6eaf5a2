# Copy to .github/workflows/ and keep the job that fits.
# own-app: your manifests with your own app, whose page shows a number that each visit raises by one.
# own-cluster: a running test cluster. Master pods in it are deleted on purpose, so its context has to be
# named twice: `context` says which, `allow-context` that it may be broken.
name: redis-chaos-own
on:
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: redis-chaos-own
  cancel-in-progress: false
jobs:
  own-app:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Build the image that the manifests name
        run: docker build --tag shop/web:test .
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/overlays/test
          load-images: shop/web:test
          service: web
          pattern: 'visits: (\d+)'
          selector: app=redis
          form: self
          outage-budget: 30s
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-own-app
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
  own-cluster:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Write the kubeconfig
        env:
          KUBECONFIG_TEXT: ${{ secrets.TEST_CLUSTER_KUBECONFIG }}
        run: |
          umask 077
          printf '%s' "$KUBECONFIG_TEXT" > "$RUNNER_TEMP/kubeconfig"
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          provider: kubeconfig
          kubeconfig: ${{ runner.temp }}/kubeconfig
          context: test-cluster
          allow-context: test-cluster
          namespace: redis-chaos
          manifests: deploy/redis
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-own-cluster
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
