# shellcheck shell=bash
# Log files of daemons, in /var/log/one. They also belong into the container's log.

export RUBYOPT="-r$LIBRARY/runtime/secrets.rb"

# log_to_output NAME: makes the file a link to the container's output, or to the file LOG_OUTPUT
log_to_output() {
  local output=${LOG_OUTPUT:-/proc/1/fd/1}
  # With some container runtimes the output can't be opened again, and a daemon ends if it can't open its log.
  if (: >>"$output") 2>/dev/null; then ln -sfn "$output" "/var/log/one/$1"; else keep_log "$1"; fi
}

# keep_log NAME: shows the file, which other containers can read too
keep_log() {
  rm -f "/var/log/one/$1"
  : >"/var/log/one/$1"
  tail -q -n +1 -F "/var/log/one/$1" 2>/dev/null &
}

# shorten_log NAME: empties the file if it is large; daemons open their log for each line
shorten_log() {
  (($(stat -c %s "/var/log/one/$1") < 4194304)) || : >"/var/log/one/$1"
}
