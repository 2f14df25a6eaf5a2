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
    timeout-minutes: 20
    steps:
      # Without a ref this is the pull request's head merged into the base branch.
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 2
          persist-credentials: false
      # The event's base.sha can be older than the commit that the pull request was merged into.
      - name: Check out the first parent of the merge commit
        env:
          HEAD_SHA: ${{ github.event.pull_request.head.sha }}
          # LFS files stay pointers, as in the checkout above: Git has no token to download them.
          GIT_LFS_SKIP_SMUDGE: '1'
        run: |
          if ! git rev-parse -q --verify HEAD^2 || [ "$(git rev-parse HEAD)" = "$HEAD_SHA" ]; then
            echo "::error::HEAD must be the pull request merged into its base, with fetch-depth 2. For act, run: git switch --detach BASE && git merge --no-ff BRANCH"
            exit 1
          fi
          git worktree add --force --detach .redis-chaos-base HEAD^1
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          fault: upgrade
          manifests: .redis-chaos-base/deploy/redis
          to-manifests: deploy/redis
      - if: always()
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: redis-upgrade-report
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
