# Copy to .github/workflows/. Deploys the Redis manifests of the base branch and rolls out those of
# the pull request under load. Replace org/redis-k8s-chaos and its SHA by those of the release you use.
# Its path filter keeps it from being a required check; pull-request.yml can be one.
name: redis-upgrade
on:
  pull_request:
    paths:
      - deploy/redis/**
      - .github/workflows/redis-upgrade.yml
permissions:
  contents: read
concurrency:
  group: redis-upgrade-${{ github.ref }}
  cancel-in-progress: true
jobs:
  upgrade:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      # Without a ref this is the pull request's head merged into the base branch.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 2
          persist-credentials: false
      - id: parent
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          find-base: true
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ steps.parent.outputs.base-commit }}
          path: .redis-chaos-base
          persist-credentials: false
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          fault: upgrade
          manifests: .redis-chaos-base/deploy/redis
          to-manifests: deploy/redis
      - if: always()
        continue-on-error: true
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-upgrade-report
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
