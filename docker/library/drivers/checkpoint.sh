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
  local domain=$1 checkpoint=$2 state domains
  local busy="An earlier save of $domain is still running. Retry when it has ended."
  exec 9<"${checkpoint%/*}" || exit
  flock -w 120 9 || reject_save "$busy"

  if state=$(LC_ALL=C virsh --connect "$LIBVIRT_URI" domstate --reason "$domain" 2>&1) && [[ $state != *'shut off'* ]]; then
    # libvirt's job continues after virsh is killed.
    if [[ $state == *saving* ]]; then
      reject_save "$busy"
    fi
    rm -f "$checkpoint.partial" || exit
    return
  fi

  # A failed query doesn't prove that the domain has stopped.
  domains=$(virsh --connect "$LIBVIRT_URI" list --name && virsh --connect "$LIBVIRT_URI" list --uuid) || exit
  if grep -qwF -e "$domain" <<<"$domains"; then
    reject_save "Can't read the state of $domain: $state"
  fi

  if is_current_checkpoint "$checkpoint.partial"; then
    mv -T "$checkpoint.partial" "$checkpoint" || exit
  elif ! is_current_checkpoint "$checkpoint"; then
    reject_save "$domain isn't running, and has no complete checkpoint since its last start. Its disks are unchanged."
  fi
  exit 0
}

# write_checkpoint FILE COMMAND...: the command writes FILE.partial
write_checkpoint() {
  "${@:2}" && mv -T "$1.partial" "$1"
}
