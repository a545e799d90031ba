# shellcheck shell=bash
# Which logins hosts can get: see README.md.

load identity/credentials

readonly FORWARDING=/run/one/forward-ssh-key

# prepare_grants HOME: the front-end admits the certificates for images and backups, which have a forced command
prepare_grants() {
  echo "cert-authority,restrict,principals=\"front-end\" $(<"$1/.ssh/id_rsa.pub")" | write_secret "$1/.ssh/authorized_keys.grants"
  rm -rf "$FORWARDING" /run/one/grants
  [[ -z ${OPENNEBULA_FORWARD_SSH_KEY:-} ]] || : >"$FORWARDING"
}

# offer_ssh_key: with `forwardSshKey`, gives this container's drivers or hooks an agent with oneadmin's key
offer_ssh_key() {
  local variables
  [[ -e $FORWARDING ]] || return 0
  variables=$(ssh-agent -s) || stop "failed to start ssh-agent, for the reason above."
  eval "$variables" >/dev/null
  ssh-add -q "$HOME/.ssh/id_rsa" </dev/null || stop "the SSH agent rejected $HOME/.ssh/id_rsa, for the reason above."
}
