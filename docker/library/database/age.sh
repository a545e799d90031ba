# shellcheck shell=bash
# Notices a database that is older than the volume. A server's administrator may have restored it, another server may have taken over that lacks the
# last changes, or somebody has put back one of the copies in `backups`. The cloud has gone on since, as after a restore of ours.

load database/connection database/live database/older runtime/replicas

# The last number of each kind of object that oned has given away.
readonly GIVEN=$HOME/.opennebula-kubernetes/given

# numbers: of objects that are this zone's own
numbers() {
  ask_live "SELECT tablename, last_oid FROM pool_control WHERE tablename IN ($(printf "'%s', " "${EMPTY_POOLS[@]}")'')
    AND tablename <> 'marketplaceapp_pool' AND tablename <> 'marketplace_pool' ORDER BY tablename"
}

# lower_of NUMBERS OTHERS: the lower one of each kind that is in both
lower_of() {
  awk 'NR == FNR { last[$1] = $2; next } $1 in last { print $1, ($2 < last[$1] ? $2 : last[$1]) }' <(echo "$1") <(echo "$2")
}

# later_than NUMBERS [FILE]: those on this volume, or in the file, that are higher
later_than() {
  local file=${2:-$GIVEN}
  [[ ! -s $file ]] || awk -v file="$file" 'FILENAME != file { now[$1] = $2; next } $2 > now[$1] + 0' - "$file" <<<"$1"
}

# note_numbers: again and again while oned runs. It takes a number back if the database refuses the object, so a number counts the second time. An older
# database never lowers those on the volume: they are the only witnesses.
seen=
note_numbers() {
  local found before=$seen later
  seen=$(numbers 2>/dev/null) && found=$(lower_of "$before" "$seen") && [[ -n $found ]] || return
  # A first oned may run for months. If its database is lost, the next start mustn't take this volume for a new one.
  [[ -s $IN_USE ]] || write_secret "$IN_USE" <<<"$(place)"
  later=$(later_than "$found")
  if [[ -n $later ]]; then
    # Somebody may be putting another database back, which takes a moment.
    [[ -z $(later_than "$before") ]] || begin_again || { renew_live "$later" && seen=; }
  elif [[ ! -e $GIVEN || $(<"$GIVEN") != "$found" ]]; then
    write_secret "$GIVEN" <<<"$found"
  fi
}

# begin_again: raft/age.sh has one for several replicas
begin_again() {
  return 1
}

# renew_live NUMBERS: of several replicas, the leader does it
renew_live() {
  ! is_leader || renew_now "$1"
}

# renew_now NUMBERS: through oned, so that all replicas get the same
renew_now() {
  say "the database has become older than this volume, which records newer objects: treating the database as restored"
  renewing "$1" | ruby --disable=gems "$LIBRARY/database/through_oned.rb" || say "failed to update the outdated database, for the reason above; retrying"
}

# notice_older: has what looks after the cloud wait until it has compared the database with all hypervisors, and raises the numbers
notice_older() {
  local found
  [[ -s $GIVEN ]] || return 0
  found=$(numbers) || stop "failed to query the database for its object IDs, for the reason above."
  found=$(later_than "$found")
  [[ -n $found ]] || return 0
  say "the database is older than this volume, which records newer objects: treating the database as restored"
  found=$(renewing "$found") || stop "failed to query the age of the database, for the reason above."
  run_transaction <<<"BEGIN; $found COMMIT;" || stop "failed to update the outdated database, for the reason above."
}

# renewing NUMBERS: statements for a database that lacks these. The numbers come last: by them, an interrupted change is noticed again.
renewing() {
  local time tables names="name FROM sqlite_master"
  ! on_server || names="table_name FROM information_schema.tables WHERE table_schema = DATABASE()"
  # The last start or move of a machine that it knows, or else when it was made.
  time=$(ask_live "SELECT COALESCE(MAX(CASE WHEN etime > stime THEN etime ELSE stime END), (SELECT MAX(timestamp) FROM db_versioning)) FROM history") &&
    tables=$(ask_live "SELECT $names") && marking_statements "$time" "" "$tables" && waiting_statements "" "$tables" &&
    print_logout_statement "" "$tables" && later_addresses "" "$tables" ask_live || return
  sed -E "s/(.*) (.*)/REPLACE INTO pool_control (tablename, last_oid) VALUES ('\1', \2);/" <<<"$1"
  skipping_statements "" "$tables"
}
