# shellcheck shell=bash
# The lock that keeps a second front-end off the data volume. The kernel removes it when the last process that holds it ends,
# also for other nodes with NFS 4.

load runtime/replicas

# hold_volume HOME: until this process and its children have ended
hold_volume() {
  local namespace code=0 patience=10 file=$1/.opennebula-kubernetes/lock
  # The role that runs this one has the lock.
  [[ -z ${VOLUME_LOCK:-} ]] || return 0
  has_members || is_first_pod ||
    stop "$OPENNEBULA_POD is a second replica of a front-end that is configured with one replica, and both would write. Set replicas: 3, or scale the StatefulSet back to 1 replica."
  mkdir -p "${file%/*}"
  # The file names the pod that has the lock, so it isn't emptied.
  exec {VOLUME_LOCK}<>"$file"
  # After a deletion by force, the former pod may still be ending, and a kubelet would wait longer before its next try.
  ! has_members || patience=60
  flock --timeout "$patience" --conflict-exit-code 75 "$VOLUME_LOCK" || code=$?
  if ((code == 75)); then
    stop_for_now "the data volume is in use by $(<"$file"), and sharing it would corrupt the database. Stop the other front-end first, or give this front-end a dedicated volume."
  fi
  ((code == 0)) ||
    say "failed to lock the data volume, for the reason above. Make sure that no other front-end uses it."
  export VOLUME_LOCK
  # Its full name there is POD.SERVICE.NAMESPACE.svc.DOMAIN.
  namespace=$(getent -s files hosts "$HOSTNAME" | sed -nE 's/.*[.]([^. ]+)[.]svc[. ].*/\1/p') || true
  printf 'pod %s%s (role %s, since %s)' "${OPENNEBULA_POD:-$HOSTNAME}" "${namespace:+ in namespace $namespace}" "$ROLE" \
    "$(date -u +%Y-%m-%dT%H:%M:%SZ)" >"$file"
}
