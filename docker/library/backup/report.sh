# shellcheck shell=bash
# Runs a Job's task, and reports the result in the component's ConfigMap and as StatefulSet events.

load identity/credentials runtime/cluster

NOW=$(date -u +%Y-%m-%dT%H:%M:%SZ)
trap 'rm -rf "$TMPDIR"' EXIT

run_task() {
  { "$@" 2>&1 >&3 | tee "$TMPDIR/errors" >&2; } 3>"$TMPDIR/result"
}

# write_event TYPE REASON MESSAGE
write_event() {
  write_events < <(jq -cn --arg type "$1" --arg reason "$2" --arg message "$3" \
    '{type: $type, reason: $reason, message: $message[0:1000]}')
}

# describe_failure: prints the role's last message or the logged error, and expands "for the reason above"
describe_failure() {
  local text reason
  text=$(grep -v '^[[:space:]]*$' "$TMPDIR/errors" | tail -n 2) || true
  reason=${text%%$'\n'*} text=${text##*$'\n'}
  if [[ $text != "$ROLE: "* ]]; then
    text=$(cause "$TMPDIR/errors")
  fi
  echo "${text/, for the reason above/ ($reason)}"
}

# fail_job CODE REASON KEY [TIME]: merges the partial result, the error (as KEY) and a timestamp (as TIME) into the last result, and exits
fail_job() {
  local error result
  error=$(describe_failure)
  write_event Warning "$2" "$error"
  result=$({ read_last_result && cat "$TMPDIR/result"; } | jq -cs --arg key "$3" --arg error "${error#"$ROLE": }" --arg time "${4:-}" --arg now "$NOW" \
    'add + {($key): $error} + if $time == "" then {} else {($time): $now} end')
  write_result "$result"
  exit "$1"
}
