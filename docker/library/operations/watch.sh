# shellcheck shell=bash
# Background jobs of the oned container that track running operations and reconcile interrupted ones.

load database/live operations/activity runtime/replicas runtime/supervisor runtime/waiting

readonly LEASE=/run/one/raft/lease REPORT=/run/one/interrupted.json LEDGER=/run/one/ledger
# Seconds between two runs of the reconciler. A crashed driver also interrupts operations.
readonly RECONCILE_PERIOD=120

# watch_operations: call it before oned starts
watch_operations() {
  rm -rf "$ACTIONS" "$DRAIN_MARKER" "$REPORT" "$LEDGER"
  # OneFlow resumes its services when this file changes.
  cat /proc/sys/kernel/random/uuid >/run/one/public/oned-run
  keep_reconciling &
  watch_guests &
  if [[ -n ${OPENNEBULA_DB_DRAIN_LOCK:-} ]]; then
    hold_database &
  fi
}

# watch_guests: starts no process while no guest boots
watch_guests() {
  while pause 1; do
    compgen -G "$ACTIONS/guest-*" >/dev/null || continue
    /usr/bin/ruby "$LIBRARY/operations/guests.rb" || say "failed to follow the booting guests, for the reason above"
  done
}

# read_term: sets `term`, which is empty unless this pod leads
read_term() {
  term=
  if is_leader; then
    read -r term _ 2>/dev/null <"$LEASE" || true
  fi
}

# keep_reconciling: runs the reconciler while this pod leads, and starts over with each term
keep_reconciling() {
  local term previous_term='' reconciler_pid=''
  until port_open 127.0.0.1 "$ONED_PORT"; do pause 0.2; done
  if ! has_replicas; then
    reconcile_periodically
    return
  fi
  # The reconciler gets its own process group, so that its SSH commands end with it.
  set -m
  while pause 0.1; do
    read_term
    if [[ $term == "$previous_term" ]]; then
      continue
    fi
    previous_term=$term
    if [[ -n $reconciler_pid ]]; then
      kill -KILL -- "-$reconciler_pid" 2>/dev/null || true
      reconciler_pid=
    fi
    rm -f "$REPORT"
    if [[ -n $term ]]; then
      reconcile_periodically &
      reconciler_pid=$!
      disown
    fi
  done
}

reconcile_periodically() {
  local elected_at=$EPOCHSECONDS options=(--takeover)
  until /usr/bin/ruby "$LIBRARY/identity/resigning.rb"; do
    say "failed to renew the signatures in the database, for the reason above. Retrying"
    pause 10
  done &
  while true; do
    /usr/bin/ruby "$LIBRARY/operations/reconciler.rb" "$elected_at" "${options[@]}" ||
      say "failed to look for interrupted operations, for the reason above"
    # A later run can't tell the previous leader's operations from those that wait in this oned.
    options=()
    await_next_run
  done
}

# await_next_run: returns early after a dropped write
await_next_run() {
  local end=$((SECONDS + RECONCILE_PERIOD))
  while ((SECONDS < end)); do
    pause 2
    [[ ! $DROPPED_WRITES -nt $REPORT ]] || break
  done
}

# hold_database: while operations run, holds the lock that the preStop hook of the bundled database waits for. Taking it only for a drain
# would be too late, because a node drain evicts both pods at once.
hold_database() {
  while pause 0.3; do
    has_actions || continue
    {
      echo "DO GET_LOCK('$OPENNEBULA_DB_DRAIN_LOCK', 30);"
      while is_busy; do pause 1; done
    } | live_client mysql --connect-timeout=10 || say "failed to lock the database server, which may therefore stop during an operation"
  done
}
