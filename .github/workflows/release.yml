# A release: push the tag vX.Y.Z of a commit on main whose package.json says X.Y.Z. The tag never moves again; vX
# moves along. The package and the image are built here, once, and signed with where they come from.
name: release
on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']
permissions: {}
concurrency:
  group: release
  cancel-in-progress: false
jobs:
  package:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - name: package.json names this repository, as init's workflow and the reports' links will
        env:
          REPOSITORY: ${{ github.repository }}
        run: |
          named=$(node -p 'require("./package.json").repository')
          if [ "${named,,}" != "${REPOSITORY,,}" ]; then
            echo "::error file=package.json::This release would name $named. Run 'npm run rename -- $REPOSITORY' and 'npm run bundle', commit, and tag that commit."
            exit 1
          fi
      - name: The tag is the version, is on main, and dist/ is what its source builds
        env:
          TAG: ${{ github.ref_name }}
        run: |
          test "$TAG" = "v$(node -p 'require("./package.json").version')"
          git merge-base --is-ancestor HEAD origin/main
          npm ci
          npm run bundle
          test -z "$(git status --porcelain dist)"
      - run: npm pack
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-path: redis-k8s-chaos-*.tgz
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: package
          path: redis-k8s-chaos-*.tgz
  image:
    needs: package
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write
      artifact-metadata: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: package
      - id: image
        name: Build and push, by version only
        env:
          TOKEN: ${{ github.token }}
          ACTOR: ${{ github.actor }}
          TAG: ${{ github.ref_name }}
          REPOSITORY: ${{ github.repository }}
        run: |
          name="ghcr.io/${REPOSITORY,,}"
          printf '%s' "$TOKEN" | docker login ghcr.io --username "$ACTOR" --password-stdin
          docker build --tag "$name:${TAG#v}" .
          docker push "$name:${TAG#v}"
          digest=$(docker inspect --format '{{index .RepoDigests 0}}' "$name:${TAG#v}")
          echo "name=$name" >> "$GITHUB_OUTPUT"
          echo "digest=${digest#*@}" >> "$GITHUB_OUTPUT"
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
  publish:
    needs: [package, image]
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: package
      - name: The release, then the major version's tag
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          TAG: ${{ github.ref_name }}
          COMMIT: ${{ github.sha }}
        run: |
          gh release view "$TAG" >/dev/null 2>&1 ||
            gh release create "$TAG" redis-k8s-chaos-*.tgz --verify-tag --generate-notes \
              --notes "Read the warnings in [the changelog](https://github.com/$GH_REPO/blob/$TAG/CHANGELOG.md) before you upgrade."
          major="${TAG%%.*}"
          [ "$(gh api "repos/$GH_REPO/git/ref/tags/$major" --jq .object.sha)" != "$COMMIT" ] || exit 0
          gh api --method PATCH "repos/$GH_REPO/git/refs/tags/$major" -f sha="$COMMIT" -F force=true ||
            gh api --method POST "repos/$GH_REPO/git/refs" -f ref="refs/tags/$major" -f sha="$COMMIT" || {
            echo "::error::$TAG is released, but $major was not moved. A job's token may not tag a commit whose workflows differ from main's. Run 'git push origin +$COMMIT:refs/tags/$major', and then this job again."
            exit 1
          }
