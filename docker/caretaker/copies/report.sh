# shellcheck shell=bash
# Updates a secondary repository from a Job, and reports the result in the ConfigMap and as events. With OPENNEBULA_TASK=check, only tests
# that copying is possible.

load backup/report

readonly SETTINGS=/etc/opennebula/copy/settings.json

# copy_backups [FILE]: FILE lists the VM backups that OpenNebula knows
copy_backups() {
  [[ -r $SETTINGS ]] || stop "$SETTINGS can't be read: mount the Secret with the settings there."
  read_last_result >"$TMPDIR/last.json"
  local copies=(ruby "$LIBRARY/caretaker.rb" copy "$SETTINGS" "$TMPDIR/last.json" "$@")
  if [[ ${OPENNEBULA_TASK:-} == check ]]; then
    exec "${copies[@]}"
  fi
  run_task "${copies[@]}" || fail_job $? CopyFailed error failed
  write_result "$(<"$TMPDIR/result")"
}
