# `init` writes this workflow for your plans. To copy it to .github/workflows/ yourself, list your plans
# in the matrix, and replace org/redis-k8s-chaos and its SHA by those of the release you use.
name: redis-chaos-nightly
on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:
    inputs:
      seed:
        description: seed of the night to repeat; blank for a new one
        required: false
        type: string
permissions:
  contents: read
concurrency:
  group: redis-chaos-nightly
  cancel-in-progress: false
jobs:
  suite:
    name: suite ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: redis
            plan: .github/redis-chaos.yaml
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          plan: ${{ matrix.plan }}
          suite: true
          budget: 240m # leaves the last row an hour before the job's limit
          seed: ${{ inputs.seed }}
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-nightly-${{ matrix.name }}
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
          retention-days: 30
          overwrite: true
  trend:
    needs: suite
    # A failed night belongs in the history too.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      actions: read # the history is an artifact of the previous run
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: redis-chaos-nightly-*
          path: tonight
      - id: trend
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          trend: tonight
          history-token: ${{ github.token }}
      - if: ${{ !cancelled() && steps.trend.outputs.history-dir != '' }}
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-history
          path: ${{ steps.trend.outputs.history-dir }}
          retention-days: ${{ steps.trend.outputs.history-days }}
          overwrite: true
      - if: ${{ !cancelled() && steps.trend.outputs.summary-file != '' }}
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: report.html # what overwrite looks for, when the job is run again
          path: ${{ steps.trend.outputs.report-dir }}/report.html
          archive: false
          retention-days: 7
          overwrite: true
