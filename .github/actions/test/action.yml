name: Test on kind
description: Installs the test tools, creates the kind test bed, and runs tests as root.

inputs:
  arguments:
    description: Arguments for `npm test`, separated by spaces.
    required: true

runs:
  using: composite
  steps:
    - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
      with:
        node-version: 26
    - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
      with:
        go-version: stable
        cache: false
    - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
    # Without a command, the action only installs the CLI.
    - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
      with:
        pulumi-version: 3.277.0
    - name: Install kind
      shell: bash
      run: GOBIN=$RUNNER_TEMP/kind go install sigs.k8s.io/kind@v0.33.0 && echo "$RUNNER_TEMP/kind" >> "$GITHUB_PATH"
    - name: Let slapd read a configuration in /tmp, which Ubuntu's AppArmor profile denies
      shell: bash
      run: sudo mkdir -p /etc/apparmor.d/local && echo '/tmp/** rwk,' | sudo tee /etc/apparmor.d/local/usr.sbin.slapd
    - shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
        read -ra arguments <<<"$ARGUMENTS"
        sudo --preserve-env env "PATH=$PATH" TESTBED=tests/kind .ci/run "${arguments[@]}"
