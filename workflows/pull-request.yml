# Copy to .github/workflows/, and require the check redis-chaos. A pull request that changes Redis is
# linted, and has to survive the loss of a master and the upgrade from the base branch; any other
# passes without a run. Replace org/redis-k8s-chaos and its SHA by those of the release you use.
name: redis-chaos
# No path filter: a required check whose workflow is skipped stays pending.
on:
  pull_request:
  merge_group:
permissions:
  contents: read
concurrency:
  group: redis-chaos-${{ github.ref }}
  cancel-in-progress: true
jobs:
  # Lints the change, and counts the runs that it needs.
  plan:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    outputs:
      parts: ${{ steps.chaos.outputs.parts }}
      base: ${{ steps.chaos.outputs.base-commit }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 2
          persist-credentials: false
      # A merge queue can add several commits at once, so its base is the branch.
      - if: github.event_name == 'merge_group'
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ github.event.merge_group.base_ref }}
          path: .redis-chaos-base
          persist-credentials: false
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
          base: ${{ github.event_name == 'merge_group' && '.redis-chaos-base' || 'HEAD^1' }}
          count-parts: true
  # Deploys both sides of every stage, each on its own runner.
  deploy:
    needs: plan
    if: needs.plan.outputs.parts != ''
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.plan.outputs.parts || '[0]') }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 2
          persist-credentials: false
      - if: github.event_name == 'merge_group'
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.plan.outputs.base || github.event.merge_group.base_ref }}
          path: .redis-chaos-base
          persist-credentials: false
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
          base: ${{ github.event_name == 'merge_group' && '.redis-chaos-base' || 'HEAD^1' }}
          part: ${{ matrix.part.index }}/${{ matrix.part.count }}
      - if: always()
        continue-on-error: true # a full artifact storage must not block the merge
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-part-first-${{ matrix.part.index }}
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
          overwrite: true
          retention-days: 1
  # A failure is repeated before it blocks.
  plan-more:
    needs: [plan, deploy]
    if: ${{ !cancelled() && needs.plan.outputs.parts != '' }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    outputs:
      parts: ${{ steps.chaos.outputs.parts }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 2
          persist-credentials: false
      - if: github.event_name == 'merge_group'
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.plan.outputs.base || github.event.merge_group.base_ref }}
          path: .redis-chaos-base
          persist-credentials: false
      - continue-on-error: true # a run that is missing is made again
        uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: redis-chaos-part-first-*
          path: ${{ runner.temp }}/parts
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
          base: ${{ github.event_name == 'merge_group' && '.redis-chaos-base' || 'HEAD^1' }}
          parts: ${{ runner.temp }}/parts
          count-parts: true
  deploy-more:
    needs: [plan, plan-more]
    if: ${{ !cancelled() && needs.plan-more.result == 'success' && needs.plan-more.outputs.parts != '' }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.plan-more.result == 'success' && needs.plan-more.outputs.parts || '[0]') }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 2
          persist-credentials: false
      - if: github.event_name == 'merge_group'
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.plan.outputs.base || github.event.merge_group.base_ref }}
          path: .redis-chaos-base
          persist-credentials: false
      - continue-on-error: true # a run that is missing is made again
        uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: redis-chaos-part-first-*
          path: ${{ runner.temp }}/parts
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
          base: ${{ github.event_name == 'merge_group' && '.redis-chaos-base' || 'HEAD^1' }}
          parts: ${{ runner.temp }}/parts
          part: ${{ matrix.part.index }}/${{ matrix.part.count }}
      - if: always()
        continue-on-error: true # a full artifact storage must not block the merge
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-part-second-${{ matrix.part.index }}
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
          overwrite: true
          retention-days: 1
  # Judges the runs, and makes each that is missing.
  decide:
    needs: [plan, deploy, deploy-more]
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 2
          persist-credentials: false
      - if: github.event_name == 'merge_group'
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: ${{ needs.plan.outputs.base || github.event.merge_group.base_ref }}
          path: .redis-chaos-base
          persist-credentials: false
      - continue-on-error: true # a run that is missing is made again
        uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: redis-chaos-part-*
          path: ${{ runner.temp }}/parts
      - id: chaos
        uses: org/redis-k8s-chaos@0123456789abcdef0123456789abcdef01234567 # v1
        with:
          manifests: deploy/redis
          base: ${{ github.event_name == 'merge_group' && '.redis-chaos-base' || 'HEAD^1' }}
          parts: ${{ runner.temp }}/parts
      - if: always()
        continue-on-error: true
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: redis-chaos-report
          path: ${{ steps.chaos.outputs.report-dir }}
          if-no-files-found: ignore
          overwrite: true
  # It always runs, because GitHub counts a skipped job as passed.
  redis-chaos:
    needs: decide
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - name: Every plan passed
        env:
          RESULT: ${{ needs.decide.result }}
        run: test "$RESULT" = success
