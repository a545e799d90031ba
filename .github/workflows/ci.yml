name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: Tests and lint
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
          # A test reads the previous release from the git history.
          fetch-depth: 0
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
      - name: Let slapd read a configuration in /tmp, which Ubuntu's AppArmor profile denies
        run: sudo mkdir -p /etc/apparmor.d/local && echo '/tmp/** rwk,' | sudo tee /etc/apparmor.d/local/usr.sbin.slapd
      - name: Install test tools
        run: .ci/tools >> "$GITHUB_PATH"
      - run: npm ci
      - run: npm test
        env:
          OPENNEBULA_TEST_LINTERS: required

  new-machine:
    name: README commands in a clean environment
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          cache: npm
      - run: .ci/new-machine

  package:
    name: Package in an empty project
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm pack --pack-destination "$RUNNER_TEMP"
      - name: Install the package and load it
        working-directory: ${{ runner.temp }}
        run: |
          mkdir consumer && cd consumer
          npm init --yes >/dev/null
          npm install ../opennebula-kubernetes-*.tgz @pulumi/pulumi
          node -e 'if (typeof require("opennebula-kubernetes").OpenNebula !== "function") process.exit(1)'
          node --input-type=module -e 'import { OpenNebula } from "opennebula-kubernetes"; if (!OpenNebula) process.exit(1)'
