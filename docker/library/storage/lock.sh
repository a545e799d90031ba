# shellcheck shell=bash
# Locks the data volume against a second front-end. The kernel releases the lock when its last holder exits. Works across nodes with NFSv4.

load runtime/replicas

# lock_volume HOME: holds the lock until this process and its children exit
lock_volume() {
  local namespace code=0 timeout_seconds=10 file=$1/.opennebula-kubernetes/lock
  # The parent role already holds the lock.
  if [[ -n ${VOLUME_LOCK:-} ]]; then
    return 0
  fi
  if ! has_replicas && ! is_first_pod; then
    stop "$OPENNEBULA_POD is a second replica of a front-end that is configured with one replica, and both would write. Set replicas: 3, or scale the StatefulSet back to 1 replica."
  fi
  mkdir -p "${file%/*}"
  # Don't truncate the file, which identifies the holder.
  exec {VOLUME_LOCK}<>"$file"
  # A force-deleted pod may still be terminating. Waiting here is faster than the kubelet's backoff.
  if has_replicas; then
    timeout_seconds=60
  fi
  flock --timeout "$timeout_seconds" --conflict-exit-code 75 "$VOLUME_LOCK" || code=$?
  if ((code == 75)); then
    stop_for_now "the data volume is in use by $(<"$file"), and sharing it would corrupt the database. Stop the other front-end first, or give this front-end a dedicated volume."
  fi
  if ((code != 0)); then
    say "failed to lock the data volume, for the reason above. Make sure that no other front-end uses it."
  fi
  export VOLUME_LOCK
  # /etc/hosts has POD.SERVICE.NAMESPACE.svc.DOMAIN.
  namespace=$(getent -s files hosts "$HOSTNAME" | sed -nE 's/.*[.]([^. ]+)[.]svc[. ].*/\1/p') || true
  printf 'pod %s%s (role %s, since %s)' "${OPENNEBULA_POD:-$HOSTNAME}" "${namespace:+ in namespace $namespace}" "$ROLE" \
    "$(date -u +%Y-%m-%dT%H:%M:%SZ)" >"$file"
}
