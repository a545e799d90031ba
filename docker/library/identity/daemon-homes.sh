# shellcheck shell=bash
# Home directories of the user-facing daemons. Each has copies of only the files that OPENNEBULA_DAEMON_FILES lists as DAEMON/PATH. A
# daemon's container mounts its home read-only, and /run/one/public as /run/one.

load identity/credentials runtime/waiting

# create_daemon_homes HOME: creates empty directories, including FireEdge's mount points
create_daemon_homes() {
  local entry
  mkdir -p "$1/.daemons"
  # With earlier images, these are symlinks to oneadmin's home.
  find "$1/.daemons" ! -type d -delete
  mkdir -p "$1/.daemons/fireedge/remotes/etc/im"
  for entry in ${OPENNEBULA_DAEMON_FILES:-}; do mkdir -p "$1/.daemons/${entry%/*}"; done
}

# create_public_run_directory: publishes the leader status, the TLS-only roles and FireEdge's key generation to the daemons
create_public_run_directory() {
  mkdir -p /run/one/public
  rm -f /run/one/public/members
  if [[ -e /run/one/members ]]; then
    cp /run/one/members /run/one/public/
  fi
  echo "${OPENNEBULA_HIDDEN_ROLES:-}" >/run/one/public/hidden-roles
  echo "${OPENNEBULA_FIREEDGE_KEY_GENERATION:-1}" >/run/one/public/fireedge-key-generation
  # Each file then has the same path in all containers.
  ln -sf public/leader public/hidden-roles public/fireedge-key-generation public/login-refused public/instance public/oned-run /run/one/
}

# create_broker_key HOME: creates FireEdge's SSH key, which can run only the broker role
create_broker_key() {
  mkdir -p /run/broker
  rm -f /run/broker/key{,.pub}
  ssh-keygen -q -t ed25519 -N '' -C fireedge -f /run/broker/key
  echo "restrict,from=\"127.0.0.1\",command=\"/usr/local/bin/entrypoint broker\" $(</run/broker/key.pub)" |
    write_secret "$1/.ssh/authorized_keys.broker"
}

# share_daemon_files: copies the files that have changed, in their order. Starts no process if none has.
share_daemon_files() {
  local entry source copy
  # A daemon waits for its login, and must not get one that is about to be replaced.
  if [[ -e $HOME/.opennebula-kubernetes/serveradmin.next ]]; then
    return 0
  fi
  for entry in ${OPENNEBULA_DAEMON_FILES:-}; do
    source=$HOME/${entry#*/} copy=$HOME/.daemons/$entry
    [[ -s $source ]] || continue
    if [[ ! -e $copy || $(<"$source") != "$(<"$copy")" ]]; then
      write_secret "$copy" <"$source" || return
    fi
  done
}

# watch_daemon_files: never returns. oned writes the logins on its first start, and a replica gets them when it joins.
watch_daemon_files() {
  while true; do
    share_daemon_files || say_once "failed to give the services their credentials, for the reason above"
    pause 0.2
  done
}
