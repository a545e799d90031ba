# A push only collects changesets in a release pull request. A manual run publishes the images and then the npm package.
# Later jobs attach the plugin executables, the language SDKs and the image's SBOM to the GitHub release.
name: Release

on:
  push:
    branches: [main]
  workflow_dispatch:
    inputs:
      version:
        description: The version to publish, as in package.json on main
        required: true

permissions:
  contents: read

# Releases run one at a time, and a running release is never canceled.
concurrency: release-${{ github.event_name }}

env:
  OPENNEBULA_VERSIONS: 7.0.0 7.2.0 7.4.0

jobs:
  changesets:
    name: Update the release pull request
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      pull-requests: write
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
      - run: npm ci
      - uses: changesets/action@8488615a623b1b9c987934bb89eae8af6a946ac1 # v2.1.1
        with:
          version-script: npm run release:version
          pr-title: Release
          commit-message: Release

  version:
    name: Check the version
    if: github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - env:
          VERSION: ${{ inputs.version }}
        run: |
          fail() { echo "::error::$1" && exit 1; }
          [[ $GITHUB_REF == refs/heads/main ]] || fail "Run this workflow on main."
          [[ $VERSION == "$(jq -r .version package.json)" ]] || fail "The version differs from package.json. Enter that version."
          [[ -z $(find .changeset -name '*.md' ! -name README.md) ]] || fail "Changesets are pending. Merge the Release pull request first."
          versions=$(npm view "$(jq -r .name package.json)" versions --json)
          [[ $versions != *"\"$VERSION\""* ]] || fail "Version $VERSION is already published. Add a changeset."

  long:
    name: Long tests
    needs: version
    uses: ./.github/workflows/long.yml
    with:
      release: true

  # Builds on native runners, because the build starts OpenNebula to verify the image.
  build:
    name: Build images on ${{ matrix.runner }}
    needs: long
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - name: Build the images and push the redistributable ones
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          xargs scripts/release/push-images <<< "$OPENNEBULA_VERSIONS"

  # Runs before the npm job, because the npm package embeds the image digests.
  images:
    name: Publish multi-platform images
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write
      # For keyless signing with cosign.
      id-token: write
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - name: Combine the architectures
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          xargs scripts/release/join-images <<< "$OPENNEBULA_VERSIONS"
      - uses: sigstore/cosign-installer@7e8b541eb2e61bf99390e1afd4be13a184e9ebc5 # v3.10.1
      - name: Sign the images
        run: jq -r '.name as $name | .digests[] | "\($name)@\(.)"' components/image/published.json | xargs -n 1 cosign sign --yes --recursive
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: images
          path: components/image/published.json

  npm:
    name: Publish the npm package
    needs: images
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      # For trusted publishing and provenance.
      id-token: write
    outputs:
      published: ${{ steps.changesets.outputs.published }}
      version: ${{ steps.version.outputs.version }}
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          fetch-depth: 0
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          # Disable the cache, so that the release depends only on the lock file and the registry.
          package-manager-cache: false
      - run: npm ci
      - run: npm test unit component static
      - run: npm run test:long component -- -g "the tag of a release"
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: images
          path: components/image
      - id: changesets
        # Requires v2 of the action: v1 can't detect what changesets 3 has published.
        uses: changesets/action@8488615a623b1b9c987934bb89eae8af6a946ac1 # v2.1.1
        with:
          publish-script: npm run release:publish
          # The action can't parse Keep a Changelog headings, and would use the whole changelog as release notes.
          create-github-releases: false
          # A later step creates the tags, which also contain the compiled package.
          push-git-tags: false
      - id: version
        if: steps.changesets.outputs.published == 'true'
        run: echo "version=$(node -p 'require("./package.json").version')" >> "$GITHUB_OUTPUT"
      # Workflows reference our action by the major version tag.
      - name: Create the tags and the GitHub release
        if: steps.changesets.outputs.published == 'true'
        env:
          GH_TOKEN: ${{ github.token }}
          VERSION: ${{ steps.version.outputs.version }}
        run: |
          git config user.name "github-actions[bot]"
          git config user.email "41898282+github-actions[bot]@users.noreply.github.com"
          scripts/release/tag "v$VERSION" "v${VERSION%%.*}"
          git push --force origin "v${VERSION%%.*}" "v$VERSION"
          npx tsx scripts/release/changelog.ts --notes > "$RUNNER_TEMP/notes.md"
          gh release create "v$VERSION" --target "$GITHUB_SHA" --title "v$VERSION" --notes-file "$RUNNER_TEMP/notes.md"

  image:
    name: SBOM of the image
    needs: npm
    if: needs.npm.outputs.published == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
    env:
      TAG: v${{ needs.npm.outputs.version }}
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
      - run: npm ci
      - run: .github/image opennebula:release
      - uses: anchore/sbom-action@e22c389904149dbc22b58101806040fa8d37a610 # v0.24.0
        with:
          image: opennebula:release
          format: spdx-json
          artifact-name: opennebula-image.spdx.json
          output-file: opennebula-image.spdx.json
          upload-release-assets: false
      - name: Upload the release asset
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release upload "$TAG" opennebula-image.spdx.json --clobber

  executable:
    name: Executable for ${{ matrix.runner }}
    needs: npm
    if: needs.npm.outputs.published == 'true'
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel, windows-2025]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions:
      contents: write
      # For provenance attestations.
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: images
          path: components/image
      - run: npx tsx scripts/release/pluginExecutable.ts plugins
      - uses: actions/attest-build-provenance@96278af6caaf10aea03fd8d33a09a777ca52d62f # v3.2.0
        with:
          subject-path: plugins/*
      - name: Upload the release asset
        shell: bash
        env:
          GH_TOKEN: ${{ github.token }}
          TAG: v${{ needs.npm.outputs.version }}
        run: gh release upload "$TAG" plugins/* --clobber

  sdks:
    name: Language SDKs
    needs: [npm, executable]
    if: needs.npm.outputs.published == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # PyPI's trusted publisher is tied to this environment.
    environment: release
    permissions:
      contents: write
      id-token: write
      attestations: write
    env:
      GH_TOKEN: ${{ github.token }}
      VERSION: ${{ needs.npm.outputs.version }}
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
      - uses: actions/setup-python@ece7cb06caefa5fff74198d8649806c4678c61a1 # v6.3.0
        with:
          python-version: "3.15"
      - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-dotnet@26b0ec14cb23fa6904739307f278c14f94c95bf1 # v5.4.0
        with:
          dotnet-version: 8.0.x
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          # Java 11 compiles the SDK, and Gradle runs on Java 25.
          java-version: |
            11
            25
      # Without a command, the action only installs the CLI.
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
      - run: scripts/release/build-sdks
      - uses: actions/attest-build-provenance@96278af6caaf10aea03fd8d33a09a777ca52d62f # v3.2.0
        with:
          subject-path: |
            sdk/packages/*
            sdk/pypi/*
      - name: Upload the release assets
        run: gh release upload "v$VERSION" sdk/packages/* sdk/pypi/* --clobber
      - uses: pypa/gh-action-pypi-publish@ed0c53931b1dc9bd32cbe73a98c7f6766f8a527e # v1.13.0
        with:
          packages-dir: sdk/pypi
          skip-existing: true
      # Go resolves a nested module from a tag that is prefixed with its directory. This commit is on no branch.
      - name: Tag the Go SDK
        run: |
          git config user.name "github-actions[bot]"
          git config user.email "41898282+github-actions[bot]@users.noreply.github.com"
          git switch --detach
          git add --force sdk/go
          git commit --quiet --message "Add the SDK for Go of $VERSION"
          git tag --force "sdk/go/v$VERSION"
          git push --force origin "sdk/go/v$VERSION"
