# The whole runs that take too long for every commit. ci.yml runs all other tests.
name: nightly
on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:
permissions: {}
concurrency:
  group: nightly
  cancel-in-progress: false
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - name: Install what the embedded provider needs
        run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq --no-install-recommends redis-tools iproute2 nftables util-linux-extra busybox-static strace
      - name: Let the pods read the checkout
        run: chmod o+x "$HOME"
      - name: Pull the two versions for the upgrade test, and Valkey
        run: docker pull redis:7.0 && docker pull redis:8.0 && docker pull valkey/valkey:8.1
      - name: Build the Go and Java clients before the runs, which the compilers would starve
        run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME_25_X64" node scripts/run.cjs test/support/built-clients.ts
      - name: The tests, as root for the namespaces of the embedded provider
        run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME_25_X64" npm run test:nightly -- nightly-runs --no-skip
  test-kind:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # a test installs the manifests of an earlier release
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - name: Pull the node image of the runner's kind
        run: |
          kind create cluster --name pull
          image=$(docker inspect --format '{{.Config.Image}}' pull-control-plane)
          kind delete cluster --name pull
          echo "KIND_NODE_IMAGE=$image" >> "$GITHUB_ENV"
      - name: The tests on kind; ci.yml runs the Action without act
        run: npm run test:nightly -- nightly-e2e --no-skip --may-skip test/e2e/act.test.ts --may-skip test/e2e/act-readme.test.ts --may-skip test/e2e/hardened-returns.test.ts --may-skip test/e2e/kubeconfig-confine.test.ts --may-skip test/e2e/kubeconfig-confine.test.ts
