# shellcheck shell=bash
# Room on the data volume. Without any, OpenNebula can't even delete an image. So a file keeps some free, and goes when the volume
# is full.

load runtime/waiting

readonly RESERVE_MEGABYTES=64
# In the volume of /run, which has room.
readonly WAS_FULL=/run/one/volume-full

# write_error HOME: nothing if the volume can be written. A tiny file may fit even into a full one, so this one is larger.
write_error() {
  local probe=$1/.opennebula-kubernetes/raft-probe
  { mkdir -p "${probe%/*}" && head -c 262144 /dev/urandom >"$probe"; } 2>&1 || true
  rm -f "$probe" 2>/dev/null || true
}

is_full() {
  [[ $(write_error "$1") =~ 'No space left'|'quota exceeded' ]]
}

# use_reserve HOME: fails if there is none
use_reserve() {
  [[ -e $1/reserve ]] || return 1
  rm -f "$1/reserve"
  say "the data volume is full: OpenNebula is now using the $RESERVE_MEGABYTES MB reserve. Delete images, or increase storage.size."
}

# keep_reserve HOME: where the volume has much more room than that
keep_reserve() {
  local free
  if is_full "$1"; then
    use_reserve "$1" || true
  elif [[ ! -e $1/reserve ]]; then
    free=$(df --output=avail -BM "$1" | tail -n 1)
    ((${free//[ M]/} < 10 * RESERVE_MEGABYTES)) || fallocate -l "${RESERVE_MEGABYTES}M" "$1/reserve" 2>/dev/null ||
      head -c "${RESERVE_MEGABYTES}M" /dev/urandom >"$1/reserve"
  fi
}

# wait_for_room HOME: ends once with the reason, which `status` then shows. From then on it waits here, since the kubelet would
# wait longer each time.
wait_for_room() {
  local start=$SECONDS reason="the data volume is full, so OpenNebula can't start. Increase storage.size, or delete files from the volume."
  while is_full "$1" && ! use_reserve "$1"; do
    if [[ ! -e $WAS_FULL ]] || ((SECONDS - start >= WAIT_SECONDS)); then
      mkdir -p "${WAS_FULL%/*}"
      : >"$WAS_FULL"
      stop_for_now "$reason"
    fi
    pause 2
  done
  rm -f "$WAS_FULL"
}
