# Copy to .github/workflows/. Two charts under the same faults, side by side in the job summary, for a team
# that is choosing or leaving one. For an operator, give each side a `plan` with its steps instead.
name: redis-chaos-two-charts
on:
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: redis-chaos-two-charts
  cancel-in-progress: true
jobs:
  chaos:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: current, chart: charts/current, values: deploy/current.yaml }
          - { name: candidate, chart: charts/candidate, values: deploy/candidate.yaml }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: chaos
        # A set-up that fails is a result of the comparison.
        continue-on-error: true
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          chart: ${{ matrix.chart }}
          values: ${{ matrix.values }}
          failovers: 3
          seed: 1
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-${{ matrix.name }}
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
  compare:
    needs: chaos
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
          pattern: redis-chaos-*
          path: reports
      - run: >-
          node dist/cli.cjs compare reports/redis-chaos-current reports/redis-chaos-candidate
          --side-by-side --markdown >> "$GITHUB_STEP_SUMMARY"
