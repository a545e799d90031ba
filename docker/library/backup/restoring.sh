# shellcheck shell=bash
# Reads a backup. OPENNEBULA_RESTORE_SNAPSHOT is "latest", the ID of a snapshot, or a time in UTC. With OPENNEBULA_RESTORE_AS_OF, a
# bucket is read as it was at that time.

load storage/volume backup/repository

# fetch_set FOLDER [PATH...]: the wanted backup, or only these files of it; sets SNAPSHOT
fetch_set() {
  local whole=()
  (($# == 1)) || whole=(--ignore-missing)
  rm -rf "$1"
  mkdir -p "$1"
  SNAPSHOT=$(repository "${READING:-fetch}" "$@")
  check_set "$1" "${whole[@]}" || stop "snapshot ${SNAPSHOT:0:8} was modified after it was created, for the reason above. Choose another snapshot."
}

# fetch_wanted FOLDER REQUEST: the wanted backup, as `fetch_set` does it. If the newest one says that this restore was done before, the volume was lost
# since then, and the cloud had gone on: so the newest takes the old one's place, and AGAIN is set.
AGAIN=
fetch_wanted() {
  local newest answered=/home/.opennebula-kubernetes/restored
  # Where the newest one is damaged, people want an older one.
  # Each backup has the second one, so that there is something to check.
  newest=$(export OPENNEBULA_RESTORE_SNAPSHOT=latest && fetch_set "$1" /manifest.json /home/.one/one_auth "$answered" && echo "$SNAPSHOT") || true
  if [[ -n $newest && -e $1$answered && $(<"$1$answered") == "$2" ]]; then
    say "this restore has already run, but the volume is new: restoring the latest backup, from $(jq -r .time "$1/manifest.json")"
    # shellcheck disable=SC2034
    AGAIN=yes OPENNEBULA_RESTORE_SNAPSHOT=$newest
  fi
  fetch_set "$1"
}

# refuse_newer FOLDER: an older OpenNebula can't use the database of a newer one
refuse_newer() {
  local theirs own
  theirs=$(jq -r .version "$1/manifest.json")
  own=$(<"$PRISTINE/remotes/VERSION")
  [[ $(printf '%s\n' "$theirs" "$own" | sort -V | tail -n 1) == "$own" ]] ||
    stop "the backup is from OpenNebula $theirs, which is newer than this image ($own). Set version to $theirs."
}
