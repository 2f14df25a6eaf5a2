# Copy to .github/workflows/. Two runs share one kind cluster, and downloads are kept between jobs.
#
# Cached: the kind and kustomize programs where they had to be downloaded, the client libraries, and
# the builds of the Go and Java clients.
# Not cached: the cluster, which is running containers and ends with a hosted runner (on a self-hosted
# one it stays for the next job, until `redis-k8s-chaos clean`); and the node image and the pods'
# images, which are in Docker's and the nodes' own stores. The pods' images are pulled while the
# cluster is being created, and the second run finds them there.
#
# A pull request can read the default branch's cache, but not that of another pull request. So this
# also runs on main, where a job that passes saves the cache, and twice a week, because GitHub drops
# a cache that was not used for seven days.
name: redis-chaos-cached
on:
  pull_request:
    paths: ['deploy/redis/**']
  push:
    branches: [main]
    paths: ['deploy/redis/**', '.github/workflows/cached.yml']
  schedule:
    - cron: '23 4 * * 1,4'
permissions:
  contents: read
concurrency:
  group: redis-chaos-cached-${{ github.ref }}
  cancel-in-progress: true
jobs:
  chaos:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ~/.cache/redis-k8s-chaos
          # The workflow names the Action's version and the clients, which decide what is downloaded.
          key: redis-k8s-chaos-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('.github/workflows/cached.yml') }}
      - name: Delete a master
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
          reuse-cluster: ci
          report-dir: reports/delete
      - name: Take real clients through a delete, a silent loss and a stall
        if: ${{ !cancelled() }}
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
          reuse-cluster: ci
          clients: |
            ioredis:tuned
            go-redis:tuned
          report-dir: reports/clients
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-reports
          path: reports
          if-no-files-found: ignore
