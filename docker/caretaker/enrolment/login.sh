# shellcheck shell=bash
# The login of a user who may prepare and patch hosts, for Jobs. The front-end uses its key through the connection to the Job's
# agent, and never has it.

load identity/credentials

# After a restore, hypervisors may know one of the keys in the folder, and not the backup's.
readonly LOGIN_KEY=/etc/opennebula/login/private-key FORMER_KEYS=/etc/opennebula/former-keys

# start_agent: writes the agent's process and socket into variables
start_agent() {
  local key variables
  variables=$(ssh-agent -s -a "$TMPDIR/agent") || stop "failed to start ssh-agent, for the reason above."
  eval "$variables" >/dev/null
  for key in "$FORMER_KEYS"/*; do
    [[ ! -e $key ]] || { secret "$key" && echo; } | ssh-add -q - 2>/dev/null || say "$key can't be used"
  done
  [[ ! -e $LOGIN_KEY ]] || { secret "$LOGIN_KEY" && echo; } | ssh-add -q - 2>"$TMPDIR/ssh.log" ||
    stop "enrolment.login.privateKey can't be used non-interactively: $(cause "$TMPDIR/ssh.log")"
}

end_agent() {
  [[ -z ${SSH_AGENT_PID:-} ]] || kill "$SSH_AGENT_PID"
}
