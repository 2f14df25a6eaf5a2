# Copy to .github/workflows/. The same manifests on each server version that you support, or mean to
# upgrade to. `images` maps every tag of an image name. For your own Redis, give `manifests` in place
# of `topology`.
name: redis-chaos-versions
on:
  workflow_dispatch:
  schedule:
    - cron: '43 4 * * 1'
permissions:
  contents: read
concurrency:
  group: redis-chaos-versions
  cancel-in-progress: true
jobs:
  chaos:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: redis-6, image: 'redis:6.2' }
          - { name: redis-7, image: 'redis:7.4' }
          - { name: redis-8, image: 'redis:8' }
          - { name: valkey-8, image: 'valkey/valkey:8.1' }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          topology: cluster
          images: redis=${{ matrix.image }}
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-${{ matrix.name }}
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
