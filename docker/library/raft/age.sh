# shellcheck shell=bash
# The databases of several pods are on one server. If that is restored, all of them are older than the cloud, and each oned goes on with what it has
# in memory: it can change nothing any more. So each starts again, and the next leader corrects the databases before the Service leads to it.
# running.sh, which loads this, has UNFIT.

load database/age raft/log raft/members raft/status runtime/ports runtime/waiting

# Exists while this pod's database is older than its volume. leader_label.rb reads it.
readonly OLDER=$RAFT_RUN/older
# Seconds until oned starts again for the same reason, and for which a leader tries to correct the databases.
readonly RARELY=3600 TRIES=60

# begin_again: once, where another database has come under a running oned; fails if this can't help
begun=-$RARELY
begin_again() {
  [[ -e /run/one/members && ! -e $OLDER ]] && ((SECONDS - begun >= RARELY)) || return
  begun=$SECONDS
  say "the database has become older than this volume, which records newer objects: restarting oned"
  echo older >"$UNFIT"
}

# notice_age: before oned starts
corrects=
notice_age() {
  local found
  [[ -z $corrects ]] || kill "$corrects" 2>/dev/null || true
  corrects=
  rm -f "$OLDER"
  found=$(numbers || true)
  [[ -z $found ]] || found=$(later_than "$found")
  [[ -n $found ]] || return 0
  : >"$OLDER"
  { correct_age || true; } &
  corrects=$!
}

# correct_age: until the database is as new as the volume. A leader that has carried out its log changes it for all.
correct_age() {
  local found state since=
  while pause 1 && ((SECONDS - ${since:-$SECONDS} < TRIES)); do
    found=$(numbers 2>/dev/null) || continue
    found=$(later_than "$found")
    [[ -n $found ]] || break
    read -r state _ < <(raft_status "127.0.0.1:$ONED_PORT") || continue
    ((state == LEADER)) || continue
    since=${since:-$SECONDS}
    [[ $(unapplied) != 0 ]] || { renew_now "$found" && pause 3; }
  done
  rm -f "$OLDER"
}
