# Copy to .github/workflows/. One failover proves little: this fans many seeds out over runners and folds
# their reports to one verdict and one set of statistics.
name: redis-chaos-seeds
on:
  workflow_dispatch:
  schedule:
    - cron: '7 2 * * 6'
permissions:
  contents: read
concurrency:
  group: redis-chaos-seeds
  cancel-in-progress: true
jobs:
  chaos:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        seed: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
          failovers: 10
          seed: ${{ matrix.seed }}
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-seed-${{ matrix.seed }}
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
  fold:
    needs: chaos
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          repository: org/redis-k8s-chaos
          ref: 0123456789abcdef0123456789abcdef01234567
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: redis-chaos-seed-*
          path: reports
      - run: node dist/cli.cjs merge reports --report-dir merged
      - if: always()
        run: cat merged/summary.md >> "$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-merged
          path: merged
          if-no-files-found: ignore
