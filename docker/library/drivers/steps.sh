# shellcheck shell=bash
# The steps of a transfer. location.rb sends this file to a host, and calls its functions one at a time.

# serve LOCK: holds the lock, and runs NUL-terminated commands until the front-end disconnects or its heartbeat stops.
# A running command inherits the lock, so it also excludes a retry after this shell is killed.
serve() {
  local lock=/tmp/one-transfer-$1.lock request
  export LC_ALL=C
  # The previous holder deletes the file.
  until [[ $lock -ef /dev/fd/9 ]]; do
    exec 9>>"$lock" || return
    if ! flock -w 120 9; then
      echo "An earlier transfer is still running. Retry when it has ended." >&2
      return 1
    fi
  done
  while IFS= read -r -d '' -t 60 request; do
    [[ -n $request ]] || continue
    (
      set -e -o pipefail
      eval "$request"
    ) </dev/null
    printf '\0%d\0' "$?"
  done
  rm "$lock"
}

# find_process PATTERN: prints "found" if a command line matches. Processes may exit during the search.
find_process() {
  if grep -qsaP -e "$1" /proc/[0-9]*/cmdline; then
    echo found
  fi
}

# find_path PATH: prints "found" if the path exists
find_path() {
  if [[ -e $1 ]]; then
    echo found
  fi
}

# list_files PATH...: prints the path, size, modification time and link target of each file below the paths that exist
list_files() {
  local path
  for path; do
    if [[ -e $path || -L $path ]]; then
      find "$path" -type f,l -printf '%p\t%s\t%T@\t%l\n'
    fi
  done
}

# hash_prefix FILE BYTES
hash_prefix() {
  head -c "$2" "$1" | sha256sum
}

# check_qcow2 FILE: fails for a truncated file. Status 3 reports only leaked clusters. Backing files may be on another host.
check_qcow2() {
  qemu-img check -q "json:{\"driver\":\"qcow2\",\"backing\":null,\"file\":{\"driver\":\"file\",\"filename\":\"$1\"}}" 2>&1 |
    tail -n 3 >&2 || (($? == 3))
}

# resolve_chain LINK: prints the path by which all backing files are found. Their names are relative to the link or to its target.
resolve_chain() {
  local active path output
  active=$(realpath "$1")
  for path in "$active" "$1"; do
    if output=$(qemu-img info -U --backing-chain "$path" 2>&1); then
      echo "$path"
      return
    fi
  done
  echo "$output" >&2
  return 1
}

# run_on HOST COMMAND...: runs the command locally if HOST is empty
run_on() {
  local words=("${@:2}")
  # shellcheck disable=SC2029 # The words are quoted for the remote shell.
  if [[ -z $1 ]]; then
    "${words[@]}"
  else
    ssh -o ServerAliveInterval=20 -o ControlPath=none "$1" "${words[*]@Q}"
  fi
}

flush() {
  find "$1" -type f,d -exec sync {} +
}

# rename_durably OLD NEW
rename_durably() {
  mv -T "$1" "$2"
  sync "${2%/*}"
}

# write_durably FILE TEXT
write_durably() {
  echo "$2" >"$1.new"
  sync "$1.new"
  rename_durably "$1.new" "$1"
}

# discard DIRECTORY TRASH: a partly deleted directory never has its original name
discard() {
  local directory=$1 trash=$2
  rm -rf "$trash"
  if [[ -e $directory ]]; then
    rename_durably "$directory" "$trash"
  fi
  rm -rf "$trash"
}

# copy_directory DIRECTORY HOST TARGET: within one file system, hard links are as fast as a rename and need no space
copy_directory() {
  local directory=$1 host=$2 target=$3
  if [[ -z $host ]]; then
    # The output is discarded, because the copy below reports any error that isn't specific to links.
    if cp -alT "$directory" "$target" 2>/dev/null; then
      return
    fi
    find "$target" -mindepth 1 -delete
  fi
  tar -C "$directory" -cSf - . | run_on "$host" tar -C "$target" -xSf -
}

# fetch_files HOST DIRECTORY TARGET NAME...
fetch_files() {
  run_on "$1" tar -C "$2" -cSf - "${@:4}" | tar -C "$3" -xSf -
}

# fetch_volume HOST DEVICE FILE
fetch_volume() {
  run_on "$1" dd if="$2" bs=1M status=none | dd of="$3" bs=64k iflag=fullblock conv=sparse status=none
}
