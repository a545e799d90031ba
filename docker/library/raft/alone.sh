# shellcheck shell=bash
# While `replicas` is 1, the first pod goes on alone with the zone's database. If that `up` has failed, the ConfigMap still names the zone,
# and so do the volumes of the other pods. Once there are several pods again, these would be a majority, and lead with their old databases.
# So they stand by until the first pod has made a new zone.

load database/age raft/member-database raft/members raft/status

# On the volume: epoch of the zone that the first pod has gone on from.
readonly BEHIND=$HOME/.opennebula-kubernetes/raft-behind
# From the ConfigMap: epoch of the zone that the first pod may have gone on from.
readonly MAY_BE_BEHIND=$RAFT_RUN/alone

# state_of_first: marker of its volume, or "alone" if it has a database without one; fails without an answer
state_of_first() {
  run_in 0 'cd .opennebula-kubernetes || exit
    if [ -s raft ]; then cat raft; elif [ -s ../one.db ] || [ -s database ]; then echo alone; else echo none; fi' </dev/null 2>/dev/null
}

# is_behind EPOCH: true if the first pod has gone on alone from this zone. Without an answer, what was known last counts.
asked_for=
is_behind() {
  local found known
  [[ $(ordinal) != 0 && $asked_for != "$1" ]] || return 1
  found=$(state_of_first) || found=silent
  if [[ $found == silent ]]; then
    known=$(cat "$BEHIND" "$MAY_BE_BEHIND" 2>/dev/null) || true
    ! grep -qxF "$1" <<<"$known" || found=alone
  elif [[ $found == "seed "* && $found != "seed $1" ]]; then
    # It makes the new zone just now.
    found=alone
  elif [[ $found == none && $(cat "$MARKER-handed" 2>/dev/null) == "$1" ]]; then
    # It has lost its volume since.
    found=alone
  fi
  if [[ $found == alone ]] && ! leader >/dev/null; then
    write_secret "$BEHIND" <<<"$1"
    return
  fi
  rm -f "$BEHIND"
  asked_for=$1
  return 1
}

# others_are_behind EPOCH: true if no other pod can start with the database of this zone
others_are_behind() {
  local each found
  for each in $(others); do
    found=$(run_in "$each" 'cd .opennebula-kubernetes || exit
      if [ -s raft-behind ]; then cat raft-behind; elif [ -s raft ]; then cat raft; else echo none; fi' </dev/null 2>/dev/null) || return
    [[ $found != *" $1" ]] || return
  done
}

# refuse_older: only in the first pod, before its database takes the place of the others'. Its volume may come from a snapshot of the time before there were
# several pods, and the others may have gone on. Fails if one of them doesn't answer.
refuse_older() {
  local each own
  [[ -s $HOME/.one/one_key ]] || return 0
  own=$(numbers) || stop "failed to query the database for its object IDs, for the reason above."
  for each in $(others); do
    run_in "$each" 'if cmp -s - .one/one_key; then cat .opennebula-kubernetes/given 2>/dev/null || true; fi' <"$HOME/.one/one_key" >"$TMPDIR/given" || return
    [[ -z $(later_than "$own" "$TMPDIR/given") ]] ||
      stop "$(member_name "$each") has a newer database than this pod, whose volume may have been restored from a snapshot. To copy the newer database, give this pod an empty volume. To keep this pod's database, delete .opennebula-kubernetes/given on the volumes of the other pods."
  done
}
