# shellcheck shell=bash
# Addresses replicas by ordinal. OPENNEBULA_POD is this pod's name, and OPENNEBULA_HEADLESS is the headless Service.
# shellcheck disable=SC2034

load runtime/ports runtime/replicas identity/credentials

readonly RAFT_RUN=/run/one/raft
# Contains the database's "ROLE EPOCH". database_epoch.rb explains epochs. The roles are:
#   seed      the epoch began with this database
#   joined    it is a complete copy from another replica
#   copying   a copy is replacing it
#   diverged  it must be replaced
#   none      there is no marker: the volume is new, or the pod ran standalone
readonly MARKER=$HOME/.opennebula-kubernetes/raft
# Contains the epoch if this replica has every log record, which a scale-down to one replica requires.
readonly COMPLETE=$HOME/.opennebula-kubernetes/raft-complete
readonly MEMBER_HOST_KEY=/etc/opennebula/hostkey/ssh_host_key.pub

# Exist while this pod waits for the first pod, and while it joins the zone.
readonly STANDBY=$RAFT_RUN/standby JOINING_MARKER=$RAFT_RUN/joins
# Created by the raft role when another pod has replaced this one.
readonly REPLACED=$RAFT_RUN/replaced

# exit_if_replaced: releases the data volume for the replacement pod
exit_if_replaced() {
  if [[ -e $REPLACED ]]; then
    stop_for_now "this pod was deleted, and its replacement may be waiting for the data volume: stopping oned."
  fi
}

get_ordinal() {
  echo "${OPENNEBULA_POD##*-}"
}

get_replica_name() {
  echo "${OPENNEBULA_POD%-*}-$1"
}
get_replica_host() {
  echo "$(get_replica_name "$1").$OPENNEBULA_HEADLESS"
}

list_peers() {
  local replica local_ordinal
  local_ordinal=$(get_ordinal)
  for ((replica = 0; replica < REPLICAS; replica++)); do
    if ((replica != local_ordinal)); then
      echo "$replica"
    fi
  done
}

get_raft_address() {
  echo "$(get_replica_host "$1"):$RAFT_PORT"
}
get_raft_endpoint() {
  echo "http://$(get_raft_address "$1")/RPC2"
}

read_marker() {
  if [[ -s $MARKER ]]; then
    cat "$MARKER"
  else
    echo none
  fi
}

write_marker() {
  write_secret "$MARKER" <<<"$1 $2" && sync "$MARKER"
}

# run_in_replica ORDINAL COMMAND...: uses SSH. All replicas share one host key.
run_in_replica() {
  local host
  host=$(get_replica_host "$1")
  shift
  if [[ ! -s $TMPDIR/known_hosts ]]; then
    { echo -n "member " && read_secret "$MEMBER_HOST_KEY" && echo; } | write_secret "$TMPDIR/known_hosts"
  fi
  # The default post-quantum key exchange costs 0.3 s of CPU time. The replicas' TLS also uses X25519.
  ssh -F /dev/null -o KexAlgorithms=curve25519-sha256 -i "$HOME/.ssh/id_rsa" -o IdentitiesOnly=yes -o BatchMode=yes -o ConnectTimeout=3 \
    -o ServerAliveInterval=5 -o HostKeyAlias=member -o StrictHostKeyChecking=yes -o LogLevel=ERROR \
    -o GlobalKnownHostsFile=/dev/null -o UserKnownHostsFile="$TMPDIR/known_hosts" "oneadmin@$host" "$@"
}

# read_peer_marker ORDINAL: a failure means that the replica is unreachable, not that its volume is empty
read_peer_marker() {
  run_in_replica "$1" 'if [ -s .opennebula-kubernetes/raft ]; then cat .opennebula-kubernetes/raft; else echo none; fi' </dev/null 2>/dev/null
}
