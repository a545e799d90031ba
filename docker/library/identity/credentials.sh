# shellcheck shell=bash
# Reads and writes secrets without exposing them in arguments or messages.

readonly CREDENTIALS=/etc/opennebula/credentials

# read_secret FILE: strips trailing newlines
read_secret() {
  [[ -r $1 ]] || stop "$1 isn't readable. Mount the Secret at that path, readable by user or group 9869."
  local value
  value=$(<"$1")
  [[ -n $value ]] || stop "$1 is empty. Set a value in the Secret."
  if [[ $value == placeholder-for-* ]]; then
    stop "$1 is a placeholder from rendered manifests. Set a real value in the Secret."
  fi
  printf '%s' "$value"
}

read_oneadmin_password() {
  local password size
  password=$(read_secret "$CREDENTIALS/oneadmin-password")
  size=$(printf %s "$password" | wc -c)
  if [[ $password =~ [[:space:]] || $size -gt 256 ]]; then
    stop "$CREDENTIALS/oneadmin-password: OpenNebula allows at most 256 bytes and no spaces. Choose another password."
  fi
  printf '%s' "$password"
}

# database_secret NAME: prints the "username" or "password". Rejects characters that oned.conf or OpenNebula's scripts can't handle.
database_secret() {
  local value file=/etc/opennebula/database/$1 LC_ALL=C
  value=$(read_secret "$file")
  if [[ $1 == username ]]; then
    [[ $value =~ ^[A-Za-z0-9_.-]+$ ]] ||
      stop "$file: OpenNebula's scripts don't support this name; use letters, digits, \"_\", \".\" and \"-\"."
  else
    if [[ ! $value =~ ^[!-~]+$ || $value =~ [\"\'\\#] ]]; then
      stop "$file: OpenNebula's scripts don't support this password; use printable ASCII without quotes, backslashes, # and spaces."
    fi
  fi
  printf '%s' "$value"
}

# write_secret FILE: atomically writes stdin with mode 0600. Uses && because `set -e` is ignored when the caller is a condition.
write_secret() (
  umask 077
  cat >"$1.new" && mv -f "$1.new" "$1"
)

# must_write FILE: like write_secret, but exits on failure
must_write() {
  write_secret "$1" || stop "failed to write $1, for the reason above."
}

# archive_ssh_key DIRECTORY: saves oneadmin's key before a rotation. Enrollment needs it to install the new key on hosts that were offline.
archive_ssh_key() {
  [[ -s $1/id_rsa && -s $1/id_rsa.pub ]] || return 0
  local name
  name=$(cut -d ' ' -f 2 "$1/id_rsa.pub" | sha256sum | cut -c 1-16)
  install -d -m 0700 "$1/former"
  cp -p "$1/id_rsa" "$1/former/$name"
}

# generate_hex BYTES
generate_hex() {
  od -An "-N$1" -tx1 /dev/urandom | tr -d ' \n'
}

# write_random_login FILE USER
write_random_login() {
  local password
  password=$(generate_hex 32) && write_secret "$1" <<<"$2:$password"
}

# get_cloud_id: derives the ID from one_key without revealing the key
get_cloud_id() {
  local key
  key=$(cat "$HOME/.one/one_key") && printf 'cloud %s' "$key" | sha256sum | cut -c 1-16
}
