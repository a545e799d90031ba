# shellcheck shell=bash
# Forwards the daemons' log files in /var/log/one to the container log.

export RUBYOPT="-r$LIBRARY/runtime/secrets.rb"

# log_to_output NAME: symlinks the log to the container's stdout, or to LOG_OUTPUT
log_to_output() {
  local output=${LOG_OUTPUT:-/proc/1/fd/1}
  # Some container runtimes can't reopen stdout, and a daemon exits if it can't open its log.
  if (: >>"$output") 2>/dev/null; then
    ln -sfn "$output" "/var/log/one/$1"
  else
    tail_log "$1"
  fi
}

# tail_log NAME: keeps a regular file, which other containers can read
tail_log() {
  rm -f "/var/log/one/$1"
  : >"/var/log/one/$1"
  tail -q -n +1 -F "/var/log/one/$1" 2>/dev/null &
}

# truncate_large_log NAME: safe because daemons reopen their log for each line
truncate_large_log() {
  (($(stat -c %s "/var/log/one/$1") < 4194304)) || : >"/var/log/one/$1"
}
