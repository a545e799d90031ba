# shellcheck shell=bash
# The SSH login with which Jobs prepare and patch hosts. The front-end uses its key only through agent forwarding.

load identity/credentials

# After a restore, hosts may trust one of the previous keys instead of the backup's key.
readonly LOGIN_KEY=/etc/opennebula/login/private-key PREVIOUS_KEYS=/etc/opennebula/former-keys

# start_agent: sets SSH_AGENT_PID and SSH_AUTH_SOCK
start_agent() {
  local key variables
  variables=$(ssh-agent -s -a "$TMPDIR/agent") || stop "failed to start ssh-agent, for the reason above."
  eval "$variables" >/dev/null
  for key in "$PREVIOUS_KEYS"/*; do
    [[ ! -e $key ]] || { read_secret "$key" && echo; } | ssh-add -q - 2>/dev/null || say "$key can't be used"
  done
  [[ ! -e $LOGIN_KEY ]] || { read_secret "$LOGIN_KEY" && echo; } | ssh-add -q - 2>"$TMPDIR/ssh.log" ||
    stop "enrolment.login.privateKey can't be used non-interactively: $(cause "$TMPDIR/ssh.log")"
}

stop_agent() {
  [[ -z ${SSH_AGENT_PID:-} ]] || kill "$SSH_AGENT_PID"
}
