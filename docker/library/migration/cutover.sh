# shellcheck shell=bash
# Restores the backup of a front-end that `migrate` takes over.

load backup/restored-files backup/restoring migration/hold

is_cutover_backup() {
  [[ $(jq -r .migration "$SET/manifest.json") == stopped ]]
}

# has_source_stopped: true if the latest backup is that of a cutover. In a subshell, a failed download doesn't end the wait.
has_source_stopped() (
  fetch_set "$SET" /manifest.json /home/.one/one_auth && is_cutover_backup
)

is_cutover_unfinished() {
  [[ -e $RESTORING_MARKER && $(<"$RESTORING_MARKER") == *" of migration-"* ]]
}

# disown_failed_cutover REQUEST: no oned has used what an earlier cutover left half restored, so that data must not block this cutover
disown_failed_cutover() {
  local request=$1
  is_cutover_unfinished || return 0
  if has_oned_run_since_restore || has_saved_previous_data; then
    return 0
  fi
  if ! is_marked "$RESTORING_MARKER" "$request"; then
    mark_handed_back
  fi
}

# fetch_after_cutover: waits for a backup that was taken after the source had stopped. Meanwhile, `migrate` copies the images.
fetch_after_cutover() {
  export OPENNEBULA_RESTORE_SNAPSHOT=latest
  rm -f "$PROCEED"
  : >"$WAITING"
  say "waiting until \`migrate cutover\` has stopped the old front-end"
  until [[ -e $PROCEED ]] || has_source_stopped; do wait_for_flag 600; done
  rm -f "$PROCEED" "$WAITING"
  fetch_set "$SET"
  is_cutover_backup || stop_for_now "the old front-end is still running. Run \`migrate cutover\`."
  refuse_newer "$SET"
  check_kind
  # After a rollback, the hosts have the source's drivers again.
  HOME=$VOLUME/home /usr/bin/ruby "$LIBRARY/enrolment/delivery_record.rb" forget
  # On a volume that replaces a lost one, the backup is as outdated as any other.
  if [[ -z ${OPENNEBULA_STARTED_MARKER:-} || -s $VOLUME/home/.one/one_key ]]; then
    : >"$CURRENT"
  fi
}
