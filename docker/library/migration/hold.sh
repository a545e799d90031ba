# shellcheck shell=bash
# Keeps the pod from starting while another front-end controls the hosts: see caretaker/migration/README.md.

load identity/credentials runtime/waiting storage/volume

# Names the restore whose data was handed back. A later restore thus ends the hold.
readonly HANDED_BACK=$VOLUME/home/.handed-back
# Flags between a waiting init container and the role migration, which `migrate` runs in that container.
readonly WAITING=/tmp/migration-waiting PROCEED=/tmp/migration-proceed

is_migration() {
  [[ ${OPENNEBULA_BACKUP_HOST:-} =~ ^migration-[0-9a-f]{16}$ ]]
}

print_restore_request() {
  local file=$VOLUME/home/.opennebula-kubernetes/restored
  if [[ -e $file ]]; then
    cat "$file"
  fi
}

is_handed_back() {
  [[ -e $HANDED_BACK && $(<"$HANDED_BACK") == "$(print_restore_request)" ]]
}

# mark_handed_back: the pod then doesn't start with its present database, and a restore may replace that database
mark_handed_back() {
  local request
  mkdir -p "${HANDED_BACK%/*}"
  request=$(print_restore_request)
  must_write "$HANDED_BACK" <<<"$request"
}

# wait_for_flag SECONDS
wait_for_flag() {
  local deadline=$((SECONDS + $1))
  until [[ -e $PROCEED ]] || ((SECONDS >= deadline)); do pause 0.1; done
}

# hold_if_handed_back: `migrate back` sets the variable, and the volume remembers it for a later deployment
hold_if_handed_back() {
  if [[ -n ${OPENNEBULA_HANDED_BACK:-} ]]; then
    mark_handed_back
  fi
  is_handed_back || return 0
  say "this front-end was handed back to another server, and stays stopped so that only one controls the hosts. To move again, run \`migrate inspect\` and \`migrate cutover\`"
  rm -f "$PROCEED"
  : >"$WAITING"
  while true; do wait_for_flag 3600; done
}
