# shellcheck shell=bash
# Applies the sed scripts in patches/ to OpenNebula's files. Each script lists its targets in a "# Files:" line. A target that ends in "?"
# exists only in some OpenNebula versions. patch_user_agent needs USER_REMOTES from remotes.sh.
#
# A script with several edits to one file describes the complete result in "# Expect:" and "# Reject:" lines, as regular expressions.

# patch_drivers REMOTES: a pod runs it at each start
patch_drivers() {
  patch_directory "$1" "$LIBRARY"/configuration/patches/*.sed
}

# patch_programs: the image build runs it, because a pod can't write there
patch_programs() {
  patch_directory /usr/lib/one "$LIBRARY"/configuration/patches/programs/*.sed
}

# patch_directory DIRECTORY PATCH...: prints "NAME FILE" for each target that is missing or that its patch doesn't match
patch_directory() {
  local patch targets target file
  for patch in "${@:2}"; do
    read -ra targets <"$patch"
    for target in "${targets[@]:2}"; do
      [[ $target != *'?' || -e $1/${target%'?'} ]] || continue
      # shellcheck disable=SC2231 # Targets may be patterns.
      for file in "$1"/${target%'?'}; do
        # Patterns also match the Bash stubs of drivers that don't support the action.
        [[ $target != *'*'* || ! -f $file ]] || is_ruby_script "$file" || continue
        apply_patch "$patch" "$file" || echo "$(basename "$patch" .sed) ${file#"$1"/}"
      done
    done
  done
}

# patch_user_agent REMOTES: the user's copy of the monitoring agent must seal its reports too, or the front-end drops them
patch_user_agent() {
  local patch file
  for patch in "$LIBRARY"/configuration/patches/monitoring-{key,seal}.sed; do
    read -r _ _ file <"$patch"
    [[ ! -e $USER_REMOTES/$file ]] || grep -q ONE_MONITOR_KEY "$1/$file" || apply_patch "$patch" "$1/$file" ||
      say "warning: remotes: $file can't be patched to authenticate monitoring data. Base it on the file in this image."
  done
}

is_ruby_script() {
  local first_line
  read -r first_line <"$1" && [[ $first_line == '#!'*ruby* ]]
}

# is_complete PATCH TEXT
is_complete() {
  local keyword pattern
  while read -r _ keyword pattern; do
    case $keyword in
    Expect:) [[ $2 =~ $pattern ]] || return 1 ;;
    Reject:) [[ ! $2 =~ $pattern ]] || return 1 ;;
    esac
  done <"$1"
}

# apply_patch PATCH FILE: makes all edits, or fails and makes none. A symlink is skipped, because its target is listed too.
apply_patch() {
  local patched
  [[ -f $2 ]] || return 1
  [[ ! -L $2 && ! -L ${2%/*} ]] || return 0
  patched=$(sed -E -f "$1" "$2") && [[ $patched != "$(<"$2")" ]] && is_complete "$1" "$patched" && printf '%s\n' "$patched" >"$2"
}
