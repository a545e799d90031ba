# shellcheck shell=bash
# Reports the results of the image verification: in the build output, and in a file that the image keeps.

readonly VERIFY=${BASH_SOURCE[0]%/*}
readonly PACKAGED=/usr/share/opennebula-kubernetes

report() {
  echo "verify: $*" | tee -a "$VERIFY/report"
}

fail_build() {
  echo "verify: ERROR: $*" >&2
  exit 1
}

# report_ineffective NAME TEXT: a change has no effect. Only a user can tell that a release no longer needs it.
report_ineffective() {
  ruby -r /usr/local/lib/opennebula-kubernetes/changes/change -e 'exit Changes::Change.list.none? { _1.name == ARGV[0] && _1.kind == "guard" }' "$1" ||
    fail_build "$2. It is a guard, which can't be waived. Use an OpenNebula release that this package supports."
  [[ " ${OPENNEBULA_WAIVED_PATCHES:-} " == *" $1 "* ]] ||
    fail_build "$2. If you have checked that OpenNebula $(<"$PACKAGED/remotes/VERSION") doesn't need it, add \"$1\" to image.build.waivedPatches (the build argument OPENNEBULA_WAIVED_PATCHES). Otherwise use another release."
  report "WARNING: $2, and \"$1\" is waived."
}
