# Runs the slow tests and rare cases in tests/long every night. A release runs only the shards that block it.
name: Long tests

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
  workflow_call:
    inputs:
      release:
        type: boolean
        required: true

permissions:
  contents: read

concurrency:
  # The nightly run must not cancel that of a release.
  group: long-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

env:
  OPENNEBULA_TEST_REPORTS: reports
  # Each run injects other faults.
  OPENNEBULA_TEST_SEED: ${{ github.run_number }}00
  OPENNEBULA_TEST_REPOSITORY: https://downloads.opennebula.io/repo
  OPENNEBULA_TEST_VERSION: 7.4.0
  OPENNEBULA_TEST_FORMER_VERSION: 7.2.0

jobs:
  matrix:
    name: List the shards
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      # Shards that use a cluster run on the oldest supported Kubernetes and on the newest tested one.
      - id: list
        env:
          RELEASE: ${{ inputs.release }}
        run: |
          jq --raw-output '[to_entries[] | select(env.RELEASE != "true" or .value.blocksRelease) | {shard: .key, kubernetes:
            (if .value.specs[0] | test("^(cluster|engine)/") then "1.29", "1.37" else "1.37" end)}] | "shards=\(tojson)"' \
            tests/long/shards.json >> "$GITHUB_OUTPUT"

  shard:
    name: Shard ${{ matrix.shard }}, Kubernetes ${{ matrix.kubernetes }}
    needs: matrix
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.matrix.outputs.shards) }}
    env:
      TESTBED_KUBERNETES: ${{ matrix.kubernetes }}
      TESTBED_INGRESS: ${{ matrix.shard == 'ingress' }}
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
          # Upgrade tests build the previous release from the git history.
          fetch-depth: 0
      - name: Download the Kubernetes binaries that the test host of quickstart runs
        if: matrix.shard == 'quickstart'
        run: |
          mkdir "$RUNNER_TEMP/kubernetes" && cd "$RUNNER_TEMP/kubernetes"
          for name in kube-apiserver kube-controller-manager kube-scheduler kube-proxy kubelet; do
            curl -fsSLO "https://dl.k8s.io/release/v1.34.3/bin/linux/amd64/$name" && chmod +x "$name"
          done
          curl -fsSL https://github.com/coredns/coredns/releases/download/v1.13.1/coredns_1.13.1_linux_amd64.tgz | tar -xz
          echo "OPENNEBULA_TEST_KUBERNETES=$PWD" >> "$GITHUB_ENV"
      - uses: ./.github/actions/test
        with:
          arguments: --shard ${{ matrix.shard }} ${{ matrix.kubernetes == '1.29' && '--invert --grep Kubernetes.1.30.and.later' || '' }}
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: ${{ !cancelled() }}
        with:
          name: junit-${{ matrix.shard }}-${{ matrix.kubernetes }}
          path: reports

  debian-13:
    name: KVM hosts with Debian 13
    if: ${{ !inputs.release }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      OPENNEBULA_TEST_HOST_IMAGE: debian:13-slim
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/test
        with:
          arguments: --shard storage --grep NFS.automount
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: ${{ !cancelled() }}
        with:
          name: junit-debian-13
          path: reports

  kubernetes:
    name: Cluster and engine, Kubernetes ${{ matrix.kubernetes }}
    if: ${{ !inputs.release }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # 1.32 is the last version whose Services ignore named sidecar ports.
        kubernetes: ["1.29", "1.32", "1.37"]
    env:
      TESTBED_KUBERNETES: ${{ matrix.kubernetes }}
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/test
        with:
          arguments: cluster engine
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: ${{ !cancelled() }}
        with:
          name: junit-${{ matrix.kubernetes }}
          path: reports
