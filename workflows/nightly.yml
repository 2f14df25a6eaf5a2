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
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: redis
            plan: .github/redis-chaos.yaml
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          plan: ${{ matrix.plan }}
          suite: true
          seed: ${{ inputs.seed }}
      - if: always()
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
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
      - name: Find the history
        id: previous
        # An error ends the job here, so that one night never replaces the history. A fork's
        # pull request can upload an artifact of the same name, so those are skipped.
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh api "repos/$GITHUB_REPOSITORY/actions/artifacts?name=redis-chaos-history&per_page=100" > artifacts.json
          jq -r --arg branch "$GITHUB_REF_NAME" '
            [.artifacts[] | select(.expired | not) | select(.workflow_run
              | .head_branch == $branch and .head_repository_id == .repository_id)]
            | "run-id=\(max_by(.created_at).workflow_run.id // "")"' artifacts.json >> "$GITHUB_OUTPUT"
      - if: steps.previous.outputs.run-id != ''
        uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: redis-chaos-history
          path: history
          run-id: ${{ steps.previous.outputs.run-id }}
          github-token: ${{ github.token }}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: redis-chaos-nightly-*
          path: tonight
      - name: Add tonight's reports, and keep 180 days
        id: history
        run: |
          mkdir -p history tonight
          find tonight -name suite.json -print0 | while IFS= read -r -d '' suite; do
            folder=$PWD/history/$(jq -r '"\(.suite.startedAt[:10])/\(.suite.id)"' "$suite")
            mkdir -p "$folder"
            (cd "$(dirname "$suite")" && find . -maxdepth 2 \( -name suite.json -o -name report.json \) -exec cp --parents -t "$folder" {} +)
          done
          find history -mindepth 1 -maxdepth 1 | sort | head -n -180 | xargs -r rm -r
          echo "days=$(find history -mindepth 1 -maxdepth 1 | wc -l)" >> "$GITHUB_OUTPUT"
      - if: steps.history.outputs.days != '0'
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: redis-chaos-history
          path: history
          overwrite: true
      - id: trend
        if: steps.history.outputs.days != '0'
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          trend: history
      - id: page
        if: ${{ !cancelled() && steps.trend.outputs.summary-file != '' }}
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: report.html # what overwrite looks for, when the job is run again
          path: ${{ steps.trend.outputs.report-dir }}/report.html
          archive: false
          overwrite: true
      - name: Link the page
        if: ${{ !cancelled() && steps.page.outputs.artifact-url != '' }}
        env:
          PAGE: ${{ steps.page.outputs.artifact-url }}
        run: echo "[The trend, with its charts]($PAGE)" >> "$GITHUB_STEP_SUMMARY"
