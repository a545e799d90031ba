# shellcheck shell=bash
# The logs of VMs, for Sunstone. They are beside the datastores, which all replicas share. oned only appends to a local spool file,
# so that an unresponsive volume can't block its logging.

# shellcheck disable=SC2034
readonly VM_LINE='^[^[]*\[VM [0-9]*\]\[Z[0-9]*\]' VM_LOG_SPOOL=/run/one/vm-lines VM_LOGS=$HOME/datastores/.vm-logs
# A VM's log is cut to its newer half at the first size. Beyond the second, the logs that changed least recently are deleted.
readonly VM_LOG_BYTES=131072 VM_LOGS_BYTES=${OPENNEBULA_VM_LOGS_BYTES:-268435456}

# spool_vm_lines: opens the spool for each line of the input, because store_vm_lines renames it
spool_vm_lines() {
  local line
  while IFS= read -r line; do printf '%s\n' "$line" >>"$VM_LOG_SPOOL" || true; done
}

# store_vm_lines: moves the spooled lines to each VM's file
store_vm_lines() (
  local files file
  exec {lock}>"$VM_LOG_SPOOL.lock"
  flock -w 10 "$lock" || exit
  # A run that was killed has left its batch.
  if [[ -s $VM_LOG_SPOOL && ! -e $VM_LOG_SPOOL.batch ]]; then
    mv "$VM_LOG_SPOOL" "$VM_LOG_SPOOL.batch" || exit
  fi
  [[ -e $VM_LOG_SPOOL.batch ]] || exit 0
  mkdir -p "$VM_LOGS" || exit
  cd "$VM_LOGS" || exit
  # oned's threads log without a lock. A line with a second timestamp can contain a message about another user's object.
  files=$(LC_ALL=C awk '!/:[0-9][0-9] 2[0-9][0-9][0-9].*:[0-9][0-9] 2[0-9][0-9][0-9]/ && match($0, /\[VM [0-9]+\]/) {
    file = substr($0, RSTART + 4, RLENGTH - 5) ".log"
    if (file != last) close(last)
    print substr($0, 1, 4096) >>(last = file)
    if (!seen[file]++) print file
  }' "$VM_LOG_SPOOL.batch") || exit
  rm "$VM_LOG_SPOOL.batch"
  [[ -n $files ]] || exit 0
  # shellcheck disable=SC2086
  files=$(find $files -maxdepth 0 -size "+${VM_LOG_BYTES}c") || exit
  for file in $files; do
    tail -c $((VM_LOG_BYTES / 2)) "$file" | tail -n +2 >"$file.new" || exit
    mv "$file.new" "$file" || exit
  done
)

prune_vm_logs() {
  [[ -d $VM_LOGS ]] || return 0
  find "$VM_LOGS" -type f -printf '%T@ %k %p\n' | sort -rn |
    awk -v limit="$VM_LOGS_BYTES" '(used += $2 * 1024) > limit { print $3 }' | xargs -r rm -f
}

# collect_vm_logs: never returns
collect_vm_logs() {
  local pruned=-60
  while sleep 1; do
    [[ -s $VM_LOG_SPOOL || -e $VM_LOG_SPOOL.batch ]] || continue
    if ! store_vm_lines; then
      say_once "failed to store the logs of VMs in $VM_LOGS, for the reason above. They are only in this container's log"
      # The spool is in memory, and must not grow.
      rm -f "$VM_LOG_SPOOL.batch"
    elif ((SECONDS - pruned >= 60)); then
      prune_vm_logs || say_once "failed to delete old logs of VMs in $VM_LOGS, for the reason above"
      pruned=$SECONDS
    fi
  done
}

# print_vm_log ID
print_vm_log() {
  store_vm_lines || say "failed to store the newest lines of the logs of VMs, for the reason above"
  if [[ -e $VM_LOGS/$1.log ]]; then
    cat "$VM_LOGS/$1.log"
  fi
}
