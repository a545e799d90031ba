# shellcheck shell=bash
# Addresses of hypervisors for guacd, which connects to them by their names in OpenNebula. Only ssh knows these otherwise.

readonly HOSTS=/run/one/hosts

# resolve ADDRESS NAME: the line of a hypervisor with its IP address
resolve() {
  local ip
  ip=$(getent ahosts "$1" | awk 'NR == 1 { print $1 }') || true
  if [[ -n $ip ]]; then
    echo "$ip $2"
  else
    say "failed to resolve $1. Consoles of VMs on $2 won't open until the next host enrollment."
  fi
}

# resolved FILE: its lines "ADDRESS NAME" with IP addresses. Each start waits for it, and a DNS that is away takes 20 seconds for a name: so many are
# asked for at the same time.
resolved() (
  [[ -e $1 ]] || exit 0
  asked=0
  while read -r address name; do
    resolve "$address" "$name" &
    ((++asked % 50)) || wait
  done <"$1"
  wait
)

# write_hosts HOME: guacd's container has this file as its /etc/hosts, so it is changed in place, and never empty
write_hosts() {
  { cat /etc/hosts && resolved "$1/.opennebula-kubernetes/hosts"; } >"$TMPDIR/hosts"
  cat "$TMPDIR/hosts" 1<>"$HOSTS"
  truncate -s "$(stat -c %s "$TMPDIR/hosts")" "$HOSTS"
}
