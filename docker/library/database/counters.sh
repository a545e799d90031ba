# shellcheck shell=bash
# Repairs oned's ID counters. A counter that is below an existing ID makes every new object of that kind fail with a duplicate key.
# oned leaves one behind if it stops between storing an ACL rule and its counter, or if the reply to a committed INSERT is lost.

load database/live runtime/replicas

# list_lagging_counters: prints the name and the highest ID of each table whose counter is lower
list_lagging_counters() {
  local tables table query=
  # The readiness probe reports an unavailable database.
  tables=$(ask_live "SELECT tablename FROM pool_control" 2>/dev/null) || return 0
  [[ -n $tables ]] || return 0
  for table in $tables; do
    query+=" UNION ALL SELECT tablename, highest FROM pool_control, (SELECT MAX(oid) AS highest FROM $table) AS ids
      WHERE tablename = '$table' AND last_oid < highest"
  done
  ask_live "${query# UNION ALL }"
}

# repair_counters: raises the lagging counters. The leader does it through oned, so that all replicas get the change.
repair_counters() {
  local lagging table highest
  is_leader || return 0
  lagging=$(list_lagging_counters) || return
  [[ -n $lagging ]] || return 0
  while read -r table highest; do
    say "the ID counter of $table is below the existing ID $highest, so oned can't create such objects: raising the counter"
    # oned may have created an object since the query.
    ruby --disable=gems "$LIBRARY/database/through_oned.rb" \
      <<<"UPDATE pool_control SET last_oid = $highest WHERE tablename = '$table' AND last_oid < $highest;" || return
  done <<<"$lagging"
}
