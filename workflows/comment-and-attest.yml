# Copy to .github/workflows/. On a pull request: the step's result as one comment that each push renews. On the
# main branch: the verdict signed, bound to the digest of the report.
# Attestations need a public repository, or Enterprise Cloud.
name: redis-chaos-verdict
on:
  pull_request:
    paths:
      - deploy/redis/**
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: redis-chaos-verdict-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  chaos:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-report
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
      - if: always() && steps.chaos.outputs.comment-file != ''
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-comment
          path: ${{ steps.chaos.outputs.comment-file }}
  comment:
    # a fork's token may not write; its report is in the job summary all the same
    if: always() && github.event_name == 'pull_request' && github.event.pull_request.head.repo.full_name == github.repository
    needs: chaos
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      pull-requests: write
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          # unlike a name, a pattern may match nothing: a step that did not start has no comment
          pattern: redis-chaos-comment
          merge-multiple: true
          path: report
      - name: One comment, renewed by each push
        if: hashFiles('report/comment.md') != ''
        env:
          GH_TOKEN: ${{ github.token }}
          ISSUES: repos/${{ github.repository }}/issues
          PULL_REQUEST: ${{ github.event.pull_request.number }}
          # Every workflow comments as the same bot. Give each copy of this one its own marker.
          MARKER: <!-- redis-chaos-verdict -->
          RUN: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}
        run: |
          {
            echo "$MARKER"
            cat report/comment.md
            printf '\n[The whole report, with its page](%s#artifacts)\n' "$RUN"
          } > comment.md
          gh api --paginate "$ISSUES/$PULL_REQUEST/comments" > comments.json
          id=$(jq --slurp 'first(.[][] | select(.user.login == "github-actions[bot]" and (.body | startswith(env.MARKER))) | .id)' comments.json)
          if [ -n "$id" ]; then
            gh api --silent --method PATCH "$ISSUES/comments/$id" --field body=@comment.md
          else
            gh api --silent --method POST "$ISSUES/$PULL_REQUEST/comments" --field body=@comment.md
          fi
  attest:
    if: github.event_name == 'push'
    needs: chaos
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: redis-chaos-report
          path: report
      - name: What is signed - the verdict and what it was decided from
        run: jq '{verdict, reasons, run, tool, environment, evidence}' report/report.json > predicate.json
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-path: report/report.json
          predicate-type: https://github.com/org/redis-k8s-chaos/verdict/v1
          predicate-path: predicate.json
