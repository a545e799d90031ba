# shellcheck shell=bash

load runtime/replicas runtime/waiting

# Seconds between two attempts, for example while a migration's target host is down.
readonly ROLLBACK_RETRY_SECONDS=30

# roll_back_migrations: rolls back the migrations that the previous oned abandoned, at the start and after each election of this pod
roll_back_migrations() {
  local due=0
  until port_open 127.0.0.1 "$ONED_PORT"; do pause 0.2; done
  while pause 0.1; do
    if ! is_leader; then
      due=0
    elif [[ -n $due ]] && ((SECONDS >= due)); then
      /usr/bin/ruby "$LIBRARY/recovery/abandoned_migrations.rb" && due= || due=$((SECONDS + ROLLBACK_RETRY_SECONDS))
    fi
    [[ -n $due ]] || has_members || return 0
  done
}
