# shellcheck shell=bash
# Downloads a backup. OPENNEBULA_RESTORE_SNAPSHOT is "latest", a snapshot ID or a UTC time. OPENNEBULA_RESTORE_AS_OF selects an earlier
# state of the bucket.

load storage/volume backup/repository

# fetch_set DIRECTORY [PATH...]: downloads the requested backup, or only the given paths, and sets SNAPSHOT
fetch_set() {
  local check_options=()
  if (($# != 1)); then
    check_options=(--ignore-missing)
  fi
  rm -rf "$1"
  mkdir -p "$1"
  SNAPSHOT=$(run_repository_task "${FETCH_TASK:-fetch}" "$@")
  verify_backup_set "$1" "${check_options[@]}" || stop "snapshot ${SNAPSHOT:0:8} was modified after it was created, for the reason above. Choose another snapshot."
}

# fetch_requested_backup DIRECTORY REQUEST: if the latest backup shows that this restore already ran, the volume was lost afterward. In that
# case, downloads the latest backup instead, and sets REPEATED_RESTORE.
REPEATED_RESTORE=
fetch_requested_backup() {
  local newest marker_path=/home/.opennebula-kubernetes/restored
  # A corrupt latest backup must not block restoring an older one. Every backup has one_auth, so there is always a checksum to verify.
  newest=$(export OPENNEBULA_RESTORE_SNAPSHOT=latest && fetch_set "$1" /manifest.json /home/.one/one_auth "$marker_path" && echo "$SNAPSHOT") || true
  if [[ -n $newest && -e $1$marker_path && $(<"$1$marker_path") == "$2" ]]; then
    say "this restore has already run, but the volume is new: restoring the latest backup, from $(jq -r .time "$1/manifest.json")"
    # shellcheck disable=SC2034
    REPEATED_RESTORE=yes OPENNEBULA_RESTORE_SNAPSHOT=$newest
  fi
  fetch_set "$1"
}

# refuse_newer DIRECTORY: rejects a backup from a newer OpenNebula version
refuse_newer() {
  local backup_version image_version
  backup_version=$(jq -r .version "$1/manifest.json")
  image_version=$(<"$PRISTINE/remotes/VERSION")
  [[ $(printf '%s\n' "$backup_version" "$image_version" | sort -V | tail -n 1) == "$image_version" ]] ||
    stop "the backup is from OpenNebula $backup_version, which is newer than this image ($image_version). Set version to $backup_version."
}
