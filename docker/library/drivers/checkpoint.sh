# shellcheck shell=bash
# Makes vmm/kvm/save safe to repeat. Hosts receive this file with the drivers.

# is_current_checkpoint FILE: whether the file is complete, and newer than the files that each boot and each restore writes
is_current_checkpoint() {
  local start
  [[ -s $1 ]] || return 1
  for start in "${1%/*}"/{deployment.*,checkpoint.xml}; do
    [[ $1 -nt $start ]] || return 1
  done
  virsh --connect "$LIBVIRT_URI" save-image-dumpxml "$1" >/dev/null
}

reject_save() {
  echo "$1" >&2
  exit 1
}

# prepare_checkpoint DOMAIN FILE: returns only if the domain still has to be saved
prepare_checkpoint() {
  local state domains busy="An earlier save of $1 is still running. Retry when it has ended."
  exec 9<"${2%/*}" || exit
  flock -w 120 9 || reject_save "$busy"
  if state=$(LC_ALL=C virsh --connect "$LIBVIRT_URI" domstate --reason "$1" 2>&1) && [[ $state != *'shut off'* ]]; then
    # libvirt's job continues after virsh is killed.
    [[ $state != *saving* ]] || reject_save "$busy"
    rm -f "$2.partial" || exit
    return
  fi
  domains=$(virsh --connect "$LIBVIRT_URI" list --name && virsh --connect "$LIBVIRT_URI" list --uuid) || exit
  ! grep -qwF -e "$1" <<<"$domains" || reject_save "Can't read the state of $1: $state"
  if is_current_checkpoint "$2.partial"; then
    mv -T "$2.partial" "$2" || exit
  elif ! is_current_checkpoint "$2"; then
    reject_save "$1 isn't running, and has no complete checkpoint since its last start. Its disks are unchanged."
  fi
  exit 0
}

# write_checkpoint FILE COMMAND...: the command writes FILE.partial
write_checkpoint() {
  "${@:2}" && mv -T "$1.partial" "$1"
}
