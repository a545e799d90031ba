# shellcheck shell=bash
# Reserves space on the data volume with a file that is deleted when the volume fills up. On a full volume, OpenNebula can't even delete an
# image.

load runtime/waiting

readonly RESERVE_MEGABYTES=64
# In /run, which stays writable.
readonly WAS_FULL=/run/one/volume-full

# get_write_error HOME: prints nothing on success. Writes 256 KiB, because a tiny file may fit on a full volume.
get_write_error() {
  local probe=$1/.opennebula-kubernetes/raft-probe
  { mkdir -p "${probe%/*}" && head -c 262144 /dev/urandom >"$probe"; } 2>&1 || true
  rm -f "$probe" 2>/dev/null || true
}

is_full() {
  [[ $(get_write_error "$1") =~ 'No space left'|'quota exceeded' ]]
}

# create_reserve HOME: not every file system supports fallocate
create_reserve() {
  if ! fallocate -l "${RESERVE_MEGABYTES}M" "$1/reserve" 2>/dev/null; then
    head -c "${RESERVE_MEGABYTES}M" /dev/urandom >"$1/reserve"
  fi
}

# release_reserve HOME: fails if there is none
release_reserve() {
  [[ -e $1/reserve ]] || return 1
  rm -f "$1/reserve"
  say "the data volume is full: OpenNebula is now using the $RESERVE_MEGABYTES MB reserve. Delete images, or increase storage.size."
}

# maintain_reserve HOME: releases the reserve on an almost full volume, and recreates it when there is ample space
maintain_reserve() {
  local free
  free=$(df --output=avail -BM "$1" | tail -n 1 | tr -d ' M')
  if ((free < RESERVE_MEGABYTES / 8)) || is_full "$1"; then
    release_reserve "$1" || true
  elif [[ ! -e $1/reserve ]] && ((free >= 10 * RESERVE_MEGABYTES)); then
    create_reserve "$1"
  fi
}

# wait_for_free_space HOME: exits the first time, so that `status` shows the reason. After that, polls to avoid the kubelet's backoff.
wait_for_free_space() {
  local start=$SECONDS reason="the data volume is full, so OpenNebula can't start. Increase storage.size, or delete files from the volume."
  while is_full "$1" && ! release_reserve "$1"; do
    if [[ ! -e $WAS_FULL ]] || ((SECONDS - start >= WAIT_SECONDS)); then
      mkdir -p "${WAS_FULL%/*}"
      : >"$WAS_FULL"
      stop_for_now "$reason"
    fi
    pause 2
  done
  rm -f "$WAS_FULL"
}
