# shellcheck shell=bash
# Creates the pod's directories, and installs credentials from its Secrets.

load identity/credentials runtime/replicas storage/lock storage/reserve

# The packaged contents of directories that volume mounts hide.
readonly PRISTINE=/usr/share/opennebula-kubernetes
readonly VOLUME=/data
readonly FORCED_OWNER_HINT="On storage that forces one owner, set that owner to 9869: uid and gid of an EFS StorageClass or SMB mount, or anonuid and anongid of an NFS export with all_squash."

# require_oneadmin: files that another user creates would keep the next start from using the volume
require_oneadmin() {
  ((EUID == 9869)) ||
    stop "the pod runs as UID $EUID, but OpenNebula needs oneadmin's UID 9869, as on the hosts. Exempt the namespace from the policy that assigns UIDs. On OpenShift, grant the SCC nonroot-v2."
}

# create_home: OpenSSH rejects keys if a parent directory is owned or writable by another user
create_home() {
  mkdir -p "$VOLUME/home" "$VOLUME/log" 2>/dev/null ||
    stop "$VOLUME isn't writable. Mount the data volume at that path, writable by user or group 9869 (fsGroup: 9869). $FORCED_OWNER_HINT"
  [[ -O $VOLUME/home && -O $VOLUME/log ]] ||
    stop_on_data_volume "$VOLUME/home or $VOLUME/log is owned by another user. Change the owner of both directories to 9869:9869 (chown -R). $FORCED_OWNER_HINT"
  wait_for_free_space "$VOLUME/home"
  lock_volume "$VOLUME/home"
  # Preserve the user's changes.
  rsync -a --ignore-existing "$PRISTINE/home/" "$VOLUME/home/" ||
    stop_on_data_volume "failed to copy oneadmin's home directory to the data volume, for the reason above."
  mkdir -p "$VOLUME/home/"{backups,vms}
  chmod u=rwx,g=rx,o= "$VOLUME/home" "$VOLUME/log"
  # fsGroup may have made these directories group-writable.
  chmod 0700 "$VOLUME/home/.one" "$VOLUME/home/.ssh"
  find "$VOLUME/home/.one" "$VOLUME/home/.ssh" -type f -exec chmod go= {} +
}

# reject_forced_owner DIRECTORY NAME: some file servers assign one owner to every file, so chown can't help there
reject_forced_owner() {
  local probe owner group
  probe=$(mktemp -p "$1" 2>/dev/null) || return 0
  group=$(id -g)
  chgrp "$group" "$probe" 2>/dev/null || true
  owner=$(stat -c %u:%g "$probe")
  rm -f "$probe"
  [[ $owner == "$EUID:$group" ]] ||
    stop "the $2 volume gives every new file the owner $owner instead of 9869:9869. $FORCED_OWNER_HINT"
}

# stop_on_data_volume MESSAGE: reports a forced owner instead of MESSAGE, if that is the cause
stop_on_data_volume() {
  reject_forced_owner "$VOLUME" data
  reject_forced_owner "$VOLUME/home" data
  stop "$1"
}

make_run() {
  mkdir -p /run/one/ssh-socks /run/lock/one 2>/dev/null ||
    stop "/run isn't writable. Mount a volume at /run that is owned by user or group 9869."
  chmod 0750 /run/one
  chmod 0700 /run/one/ssh-socks
}

# route_members: makes raft/address_cache.c resolve the name of every possible replica to raft/relay.rb, so that no call leaves the pod
# in plaintext. The zone of a single pod lists the other pods too, during a scale-up.
route_members() {
  local name=${OPENNEBULA_POD:-} ordinal
  mkdir -p /run/one/raft/addresses
  for ordinal in {0..4}; do
    printf 127.0.0.1 >"/run/one/raft/addresses/${name%-*}-$ordinal.${OPENNEBULA_HEADLESS:-${name%-*}-headless}"
  done
}

# write_members: saves the variables that SSH sessions need to find the replicas
write_members() {
  rm -f /run/one/members
  route_members
  has_replicas || return 0
  local name
  for name in OPENNEBULA_REPLICAS OPENNEBULA_HEADLESS OPENNEBULA_POD; do
    printf '%s=%q\n' "$name" "${!name}"
  done >/run/one/members
}

# announce_tls: during a rolling update, replicas of commit 60ba8b1b open a plaintext port unless this pod's status has this message. It
# must be the last step, because it would hide the cause of a later failure.
announce_tls() {
  if has_replicas && [[ -w /dev/termination-log ]]; then
    echo "replication: TLS" >/dev/termination-log
  fi
}

# replace_contents FROM TO: keeps the directory itself, which may be a mount point
replace_contents() {
  [[ -w $2 ]] ||
    stop "$2 isn't writable. Mount a volume at that path that is owned by user or group 9869."
  find "$2" -mindepth 1 -delete
  (shopt -s dotglob nullglob && cp -a "$1"/* "$2"/)
}

write_ssh_files() {
  local ssh=$VOLUME/home/.ssh public further=$CREDENTIALS/further-ssh-public-keys
  public=$(read_secret "$CREDENTIALS/ssh-public-key")
  if [[ $(cut -d ' ' -f 2 "$ssh/id_rsa.pub" 2>/dev/null) != "$(cut -d ' ' -f 2 <<<"$public")" ]]; then
    archive_ssh_key "$ssh"
  fi
  { read_secret "$CREDENTIALS/ssh-private-key" && echo; } | write_secret "$ssh/id_rsa"
  # Ignore the key comments, which may differ.
  [[ $(ssh-keygen -y -P '' -f "$ssh/id_rsa" 2>/dev/null | cut -d ' ' -f 1,2) == "$(cut -d ' ' -f 1,2 <<<"$public")" ]] ||
    stop "$CREDENTIALS: ssh-private-key has a passphrase or doesn't match ssh-public-key. Provide a matching key pair without a passphrase."
  write_secret "$ssh/id_rsa.pub" <<<"$public"
  # The front-end copies images to itself over SSH. Hosts may still use a previous key.
  {
    echo "$public"
    if [[ -e $further ]]; then
      read_secret "$further"
    fi
  } | write_secret "$ssh/authorized_keys"
  if [[ ! -e $ssh/config && -e /usr/share/one/ssh/config ]]; then
    install -m 0600 /usr/share/one/ssh/config "$ssh/config"
  fi
  print_loopback_ssh_config | write_secret "$ssh/front-end.conf"
  add_ssh_include "$ssh/config" hypervisors.conf
  add_ssh_include "$ssh/config" front-end.conf
  # Only a restore at a second site creates this file.
  add_ssh_include "$ssh/config" hypervisors.first-site
}

# print_loopback_ssh_config: drivers also connect to the front-end's own IP address, whose load balancer may reject this pod. /etc/hosts
# covers hostnames.
print_loopback_ssh_config() {
  [[ ${OPENNEBULA_HOSTNAME:-} == *:* || ${OPENNEBULA_HOSTNAME:-} =~ ^[0-9.]+$ ]] || return 0
  printf 'Host %s\n  HostName 127.0.0.1\n  HostKeyAlias %s\n' "$OPENNEBULA_HOSTNAME" "$OPENNEBULA_HOSTNAME"
}

# add_ssh_include CONFIG FILE: prepends, because ssh uses the first match. The enrol role writes hypervisors.conf.
add_ssh_include() {
  local line="Include $2"
  if [[ ! -e $1 ]]; then
    : >"$1"
  fi
  if ! grep -qxF "$line" "$1"; then
    { echo "$line" && cat "$1"; } | write_secret "$1"
  fi
}

# write_initial_auth: never overwrites, because the database role handles password changes
write_initial_auth() {
  local auth=$VOLUME/home/.one password
  password=$(read_oneadmin_password)
  if [[ ! -s $auth/one_auth ]]; then
    write_secret "$auth/one_auth" <<<"oneadmin:$password"
  fi
}
