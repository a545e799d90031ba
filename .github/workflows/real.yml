# Runs the tests that need OpenNebula's published packages, a cluster and Pulumi's engine.
name: Integration tests

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "23 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: real-${{ github.ref }}
  cancel-in-progress: true

env:
  OPENNEBULA_TEST_REPOSITORY: https://downloads.opennebula.io/repo
  OPENNEBULA_TEST_VERSION: 7.4.0

jobs:
  cluster:
    name: Image and cluster, ${{ matrix.base }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        base: ["debian:12-slim", "debian:13-slim", "ubuntu:24.04"]
    env:
      OPENNEBULA_TEST_BASE_IMAGE: ${{ matrix.base }}
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/test
        with:
          arguments: image cluster

  engine:
    name: Engine
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/test
        with:
          arguments: engine

  preview:
    name: Preview
    # A fork's token has no permission to comment.
    if: github.event_name == 'pull_request' && github.event.pull_request.head.repo.full_name == github.repository
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: kind create cluster --wait 120s
      # The state is only used for this preview.
      - name: Create a temporary backend and passphrase
        run: |
          mkdir "$RUNNER_TEMP/state"
          echo "PULUMI_CONFIG_PASSPHRASE=$(openssl rand -hex 32)" >> "$GITHUB_ENV"
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          command: preview
          stack-name: dev
          upsert: true
          cloud-url: file://${{ runner.temp }}/state
          diff: true
          comment-on-pr: true
