# shellcheck shell=bash

# Number of pods that run the front-end.
readonly REPLICAS=${OPENNEBULA_REPLICAS:-1}
# The role database ends with this code if the databases of all pods have to change at once.
readonly CHANGES_ALL=77

# has_members: true if there are several pods, which are the servers of one zone
has_members() {
  ((REPLICAS > 1))
}

# is_leader: true if this pod is the leader, or the only one. SSH sessions have the members file instead of the pod's environment.
is_leader() {
  [[ -e /run/one/leader ]] || ! { has_members || [[ -e /run/one/members ]]; }
}

# is_first_pod: true if this is the only pod, or the pod with the ordinal 0
is_first_pod() {
  [[ ! ${OPENNEBULA_POD:-} =~ -[1-9][0-9]*$ ]]
}

# is_member: true if other pods have copies of this database; not while the first pod changes it for all
is_member() {
  has_members && [[ ${OPENNEBULA_SOLO:-} != yes ]]
}

# leave_to_all WHY: the databases of all pods have to change at once
leave_to_all() {
  say "$1: updating the databases of all replicas"
  exit "$CHANGES_ALL"
}
