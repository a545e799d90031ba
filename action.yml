name: OpenNebula preview
description: Comments on a pull request with its effects on the OpenNebula front-ends of a Pulumi program
inputs:
  base:
    description: Git revision to compare with. Defaults to the pull request's merge base, or the commit that it is merged into
    default: ""
  stacks:
    description: Space-separated stack names. Defaults to all stacks
    default: ""
  working-directory:
    description: Directory of the Pulumi project, with its dependencies installed
    default: .
  fail-on:
    description: When to fail the step. One of changes, grave (destructive changes only) or never
    default: never
  engine:
    description: '"true" takes the plan from `pulumi preview`. Requires pulumi on PATH, a backend login and cluster access'
    default: "false"
  twin:
    description: '"true" also tests an upgrade on a clone of the front-end. Requires pulumi on PATH, a backend login and cluster access'
    default: "false"
  token:
    description: GitHub token with permission to comment on pull requests
    default: ${{ github.token }}
runs:
  using: composite
  steps:
    - shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        BASE: ${{ inputs.base }}
        BASE_SHA: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha || github.event.before }}
        PULL_REQUEST: ${{ github.event.pull_request.number }}
        HEAD_SHA: ${{ github.event.pull_request.head.sha }}
        STACKS: ${{ inputs.stacks }}
        FAIL_ON: ${{ inputs.fail-on }}
        ENGINE: ${{ inputs.engine }}
        TWIN: ${{ inputs.twin }}
        GITHUB_TOKEN: ${{ inputs.token }}
      run: |
        set -euo pipefail
        # In a container, another user owns the checkout, so Git only works with an explicit --git-dir.
        top=$PWD
        until [ -e "$top/.git" ] || [ "$top" = / ]; do top=$(dirname "$top"); done
        in_clone() { git --git-dir="$top/.git" "$@"; }
        if [ -z "$BASE" ]; then
          # The event's base SHA can be older than the merge commit's parent, or newer than the merge base. Comparing with it
          # would attribute unrelated commits to this change.
          merged=$(in_clone rev-parse --verify --quiet 'HEAD^2' || true)
          if [ -n "$merged" ] && [ "$merged" = "$HEAD_SHA" ]; then
            BASE=$(in_clone rev-parse 'HEAD^1')
          else
            # A manual run has no base SHA, and the first push of a branch has an all-zero SHA.
            case $PULL_REQUEST$BASE_SHA in "" | 0000000*) BASE_SHA=HEAD^1 ;; esac
            BASE=$(in_clone merge-base "$BASE_SHA" HEAD 2>/dev/null || echo "$BASE_SHA")
          fi
        fi
        # Merge queue and push events have no pull request to comment on, so the plan goes to the job summary.
        options=(--base "$BASE" --fail-on "$FAIL_ON")
        if [ -n "$PULL_REQUEST" ]; then options+=(--comment github); else options+=(--format markdown); fi
        for stack in $STACKS; do options+=(--stack "$stack"); done
        if [ "$ENGINE" = true ]; then options+=(--engine); fi
        if [ "$TWIN" = true ]; then options+=(--twin); fi
        command=(npx --no-install opennebula-kubernetes diff)
        # Programs in other languages have no npm packages. Use the compiled CLI in this action's release tag instead.
        if ! "${command[@]}" --help >/dev/null 2>&1; then
          package=$GITHUB_ACTION_PATH
          # Release tags also contain this file as preview/action.yml.
          [ -f "$package/package.json" ] || package=$package/..
          [ -d "$package/node_modules" ] || npm ci --prefix "$package" --omit=dev --ignore-scripts --no-audit --no-fund
          command=(node "$package/bin/cli/main.js" diff)
        fi
        if [ -n "$PULL_REQUEST" ]; then
          "${command[@]}" "${options[@]}"
        else
          "${command[@]}" "${options[@]}" | tee -a "$GITHUB_STEP_SUMMARY"
        fi
