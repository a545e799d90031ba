# shellcheck shell=bash
# Reads and writes secrets, which are never in arguments or messages.

readonly CREDENTIALS=/etc/opennebula/credentials

# secret FILE: its content, without the newline that editors add
secret() {
  [[ -r $1 ]] || stop "$1 isn't readable. Mount the Secret at that path, readable by user or group 9869."
  local value
  value=$(<"$1")
  [[ -n $value ]] || stop "$1 is empty. Set a value in the Secret."
  [[ $value != placeholder-for-* ]] ||
    stop "$1 is a placeholder from rendered manifests. Set a real value in the Secret."
  printf '%s' "$value"
}

declared_password() {
  local password size
  password=$(secret "$CREDENTIALS/oneadmin-password")
  size=$(printf %s "$password" | wc -c)
  [[ ! $password =~ [[:space:]] && $size -le 256 ]] ||
    stop "$CREDENTIALS/oneadmin-password: OpenNebula allows at most 256 bytes and no spaces. Choose another password."
  printf '%s' "$password"
}

# database_secret NAME: username or password of the database, if oned.conf and the command lines of OpenNebula's scripts can
# contain it
database_secret() {
  local value file=/etc/opennebula/database/$1 LC_ALL=C
  value=$(secret "$file")
  if [[ $1 == username ]]; then
    [[ $value =~ ^[A-Za-z0-9_.-]+$ ]] ||
      stop "$file: OpenNebula's scripts don't support this name; use letters, digits, \"_\", \".\" and \"-\"."
  else
    [[ $value =~ ^[!-~]+$ && ! $value =~ [\"\'\\#] ]] ||
      stop "$file: OpenNebula's scripts don't support this password; use printable ASCII without quotes, backslashes, # and spaces."
  fi
  printf '%s' "$value"
}

# write_secret FILE: stdin, complete or not at all, and only readable for oneadmin. A function in a condition goes on after a failure, such as on a full
# volume.
write_secret() (
  umask 077
  cat >"$1.new" && mv -f "$1.new" "$1"
)

# must_write FILE: the same for what the next steps rely on: if it fails, the role ends
must_write() {
  write_secret "$1" || stop "failed to write $1, for the reason above."
}

# keep_former_key FOLDER: before another SSH key takes the place of oneadmin's. Hypervisors that are off know only this one, and the role enrol
# brings them the next by it.
keep_former_key() {
  [[ -s $1/id_rsa && -s $1/id_rsa.pub ]] || return 0
  local name
  name=$(cut -d ' ' -f 2 "$1/id_rsa.pub" | sha256sum | cut -c 1-16)
  install -d -m 0700 "$1/former"
  cp -p "$1/id_rsa" "$1/former/$name"
}

# random_hex BYTES
random_hex() {
  od -An "-N$1" -tx1 /dev/urandom | tr -d ' \n'
}

# write_random_login FILE USER: with a new password
write_random_login() {
  local password
  password=$(random_hex 32) && write_secret "$1" <<<"$2:$password"
}

# cloud: an ID of this cloud. It is made from one_key, and doesn't reveal it.
cloud() {
  local key
  key=$(cat "$HOME/.one/one_key") && printf 'cloud %s' "$key" | sha256sum | cut -c 1-16
}
