# Copy to .github/workflows/. The suite on three runners: each runs its share of the rows, and the last
# job joins them into one table and one verdict. A part that is missing makes that inconclusive.
name: redis-chaos-suite
on:
  workflow_dispatch:
  schedule:
    - cron: '29 2 * * 0'
permissions:
  contents: read
concurrency:
  group: redis-chaos-suite
  cancel-in-progress: true
jobs:
  part:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
          suite: true
          nodes: 4 # the control plane and three workers; with one node, most node faults are skipped
          part: ${{ matrix.part }}/${{ strategy.job-total }}
          seed: ${{ github.run_number }} # one seed for all parts
          fail-on-inconclusive: false # the merge decides that
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-part-${{ matrix.part }}
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
          overwrite: true # a job that is run again replaces its part
  suite:
    needs: part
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
          pattern: redis-chaos-part-*
          path: parts
      - run: node dist/cli.cjs merge parts --report-dir merged
      - if: always() && hashFiles('merged/summary.md') != ''
        run: cat merged/summary.md >> "$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-suite
          path: merged
          if-no-files-found: ignore
          overwrite: true
