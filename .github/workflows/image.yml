# Generates the container image's SBOM and scans the image for vulnerabilities.
name: Image

on:
  push:
    branches: [main]
    paths: &paths
      - docker/**
      - Pulumi.yaml
      - .github/image
      - .github/known-vulnerabilities.yaml
      - .github/workflows/image.yml
  pull_request:
    paths: *paths
  schedule:
    - cron: "41 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: image-${{ github.ref }}
  cancel-in-progress: true

jobs:
  audit:
    name: SBOM and vulnerabilities (${{ matrix.architecture }})
    strategy:
      fail-fast: false
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: .github/image opennebula:audit
      - uses: anchore/sbom-action@e22c389904149dbc22b58101806040fa8d37a610 # v0.24.0
        with:
          image: opennebula:audit
          format: spdx-json
          artifact-name: opennebula-image-${{ matrix.architecture }}.spdx.json
      # Trivy's version is pinned too, because this action's tags were compromised in March 2026.
      - uses: aquasecurity/trivy-action@57a97c7e7821a5776cebc9bb87c984fa69cba8f1 # v0.35.0
        env:
          TRIVY_IGNOREFILE: .github/known-vulnerabilities.yaml
          TRIVY_SHOW_SUPPRESSED: "true"
        with:
          image-ref: opennebula:audit
          version: v0.69.3
          scanners: vuln
          severity: CRITICAL
          exit-code: "1"
