# shellcheck shell=bash

readonly REPLICAS=${OPENNEBULA_REPLICAS:-1}
# The database role's exit code for a change that affects all replicas.
readonly REBUILD_EXIT_CODE=77

has_replicas() {
  ((REPLICAS > 1))
}

# is_leader: true if this pod is the leader, or the only one. SSH sessions have the members file instead of the pod's environment.
is_leader() {
  if [[ -e /run/one/leader ]]; then
    return 0
  fi
  ! has_replicas && [[ ! -e /run/one/members ]]
}

is_first_pod() {
  [[ ! ${OPENNEBULA_POD:-} =~ -[1-9][0-9]*$ ]]
}

# is_replicated: true if the database is replicated, except while the first pod rebuilds the zone
is_replicated() {
  has_replicas && [[ ${OPENNEBULA_SOLO:-} != yes ]]
}

# exit_for_rebuild REASON
exit_for_rebuild() {
  say "$1: updating the databases of all replicas"
  exit "$REBUILD_EXIT_CODE"
}
