# Copy to .github/workflows/, and require the check redis-chaos. It is the check of pull-request.yml on one
# runner, which takes longer and costs fewer minutes. Replace org/redis-k8s-chaos and its SHA by those of
# the release you use.
name: redis-chaos
# No path filter: a required check whose workflow is skipped stays pending.
on:
  pull_request:
  merge_group:
permissions:
  contents: read
concurrency:
  group: redis-chaos-${{ github.ref }}
  cancel-in-progress: true
jobs:
  redis-chaos:
    runs-on: ubuntu-latest
    # A check takes up to 25 runs, and each may be repeated.
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 2
          persist-credentials: false
      # A merge queue can add several commits at once, so its base is the branch.
      - if: github.event_name == 'merge_group'
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.merge_group.base_ref }}
          path: .redis-chaos-base
          persist-credentials: false
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
          base: ${{ github.event_name == 'merge_group' && '.redis-chaos-base' || 'HEAD^1' }}
      - if: always()
        continue-on-error: true # a full artifact storage must not block the merge
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-report
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
