# The table of bench/charts.md, on kind with the published charts and images.
name: charts
on:
  schedule:
    - cron: '41 3 * * 6'
  workflow_dispatch:
    inputs:
      arguments:
        description: More arguments of the command, such as "-- --only partition"
        default: ''
permissions: {}
concurrency:
  group: charts
  cancel-in-progress: false
jobs:
  suite:
    runs-on: ubuntu-latest
    timeout-minutes: 130
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        plan:
          - bitnami-redis-sentinel
          - bitnami-redis-service
          - cloudpirates-redis-cluster
          - cloudpirates-redis-sentinel
          - cloudpirates-valkey-sentinel
          - dandydeveloper-redis-ha
          - groundhog2k-redis-sentinel
          - helmforge-redis-sentinel
          - helmforge-valkey-sentinel
          - spotahome-operator-sentinel
          - valkey-io-operator-cluster
          - valkey-io-valkey-replicas
          - valkey-io-valkey-sentinel
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - name: Run the suite; a chart that fails is a result, and does not fail the job
        env:
          PLAN: ${{ matrix.plan }}
          ARGUMENTS: ${{ inputs.arguments || '--' }}
        run: |
          read -ra arguments <<< "$ARGUMENTS"
          npm run measure -- charts "$PLAN" "${arguments[@]}" --provider kind
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: ${{ matrix.plan }}
          path: reports/charts/${{ matrix.plan }}
          if-no-files-found: ignore
          overwrite: true
          retention-days: 1
  table:
    needs: suite
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: '*-*'
          path: reports/charts
      - run: >-
          node dist/cli.cjs compare reports/charts/* --side-by-side --markdown
          --report-dir reports/table >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: table
          path: reports
          overwrite: true
          retention-days: 14
