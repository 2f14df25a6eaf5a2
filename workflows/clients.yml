# Copy to .github/workflows/. Each night: real client libraries go through a delete, a silent loss and a
# stall of the master. The job summary has the Clients table, and a client that fails makes the job fail.
# Keep the libraries that you use. NAME runs its defaults, and NAME@VERSION another version.
name: redis-chaos-clients
on:
  schedule:
    - cron: '43 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: redis-chaos-clients
  cancel-in-progress: false
jobs:
  clients:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        topology: [cluster, sentinel]
    steps:
      - name: Choose the runner's JDK 25, for Lettuce and Jedis
        run: echo "JAVA_HOME=$JAVA_HOME_25_X64" >> "$GITHUB_ENV"
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          # For your own Redis, check out the repository and give `manifests` instead.
          topology: ${{ matrix.topology }}
          clients: |
            ioredis:tuned
            node-redis:tuned
            redis-py:tuned
            go-redis:tuned
            lettuce:tuned
            jedis:tuned
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-clients-${{ matrix.topology }}
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
          retention-days: 30
