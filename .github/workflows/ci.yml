name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
permissions: {}
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-26.04]
        command:
          - npm test --
          - npm run test:full -- slow --shard 1/1
          - npm run test:full -- integration --shard 1/3
          - npm run test:full -- integration --shard 2/3
          - npm run test:full -- integration --shard 3/3
          - npm run test:full -- browser --shard 1/1
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 24
      - name: Keep the Node of the Action for its test
        run: echo "KINDLAB_RUNNER_NODE=$(command -v node)" >> "$GITHUB_ENV"
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - name: Install what the embedded provider needs
        run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq --no-install-recommends redis-tools iproute2 nftables util-linux-extra busybox-static
      - name: Install promtool, which tests the metrics and the alert rules
        if: contains(matrix.command, ' slow ')
        run: sudo scripts/install-promtool.sh
      - name: Let the tests that drop to a plain user make user namespaces and read the checkout
        run: |
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
          chmod o+x "$HOME"
      - name: The tests, as root for the namespaces of the embedded provider
        run: >-
          sudo env "PATH=$PATH" "KINDLAB_RUNNER_NODE=$KINDLAB_RUNNER_NODE" ${{ matrix.command }}
          --no-skip --may-skip test/integration/topologies/valkey.test.ts
  test-kind:
    strategy:
      fail-fast: false
      matrix:
        shard: [1/2, 2/2]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - name: Pull the node image of the runner's kind
        run: |
          kind create cluster --name pull
          image=$(docker inspect --format '{{.Config.Image}}' pull-control-plane)
          kind delete cluster --name pull
          echo "KIND_NODE_IMAGE=$image" >> "$GITHUB_ENV"
      - name: The tests on kind; the jobs below do what those under act do
        run: npm run test:full -- e2e --shard ${{ matrix.shard }} --no-skip --may-skip test/e2e/act.test.ts
  dist:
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
      - run: npm ci
      - run: npm run bundle
      - name: dist/ is what its source builds
        run: |
          git status --porcelain dist
          test -z "$(git status --porcelain dist)"
  action-passes:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-26.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: chaos
        uses: ./
      - name: The outputs say so
        env:
          VERDICT: ${{ steps.chaos.outputs.verdict }}
          LOST: ${{ steps.chaos.outputs.lost }}
          PROMOTION_MS: ${{ steps.chaos.outputs.promotion-ms }}
          SUMMARY_FILE: ${{ steps.chaos.outputs.summary-file }}
        run: |
          test "$VERDICT" = pass
          test "$LOST" = 0
          test "$PROMOTION_MS" -gt 0
          test -s "$SUMMARY_FILE"
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: report-passes-${{ matrix.os }}
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
  action-fails:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: chaos
        continue-on-error: true
        uses: ./
        with:
          outage-budget: 1ms
      - name: The step was red, for the right reason
        env:
          OUTCOME: ${{ steps.chaos.outcome }}
          VERDICT: ${{ steps.chaos.outputs.verdict }}
          REPORT_DIR: ${{ steps.chaos.outputs.report-dir }}
        run: |
          test "$OUTCOME" = failure
          test "$VERDICT" = fail
          jq -e '[.checks[] | select(.verdict == "fail") | .id] == ["outage-within-budget"]' "$REPORT_DIR/report.json"
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: report-fails
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
  action-refuses:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: chaos
        continue-on-error: true
        uses: ./
        with:
          rate: fast
      - name: The step was red, and nothing was made
        env:
          OUTCOME: ${{ steps.chaos.outcome }}
          VERDICT: ${{ steps.chaos.outputs.verdict }}
        run: |
          test "$OUTCOME" = failure
          test "$VERDICT" = error
          test ! -e report
          test -z "$(docker ps --all --quiet)"
  all-passed:
    if: always()
    needs: [test, test-kind, dist, action-passes, action-fails, action-refuses]
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions: {}
    steps:
      - name: Every job passed
        env:
          RESULTS: ${{ join(needs.*.result, ' ') }}
        run: |
          for result in $RESULTS; do
            test "$result" = success
          done
