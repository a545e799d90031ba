# shellcheck shell=bash
# Changes configuration files with OpenNebula's `onecfg patch`.

# run_onecfg_patch LINES ROOT [OPTION...]: applies the file LINES atomically, and logs to $TMPDIR/onecfg.log
run_onecfg_patch() {
  RUBYOPT="${RUBYOPT:-} -r$LIBRARY/configuration/corrections.rb" ONECFG_BACKUP_DIR=$TMPDIR/backups \
    onecfg patch --all --unprivileged --prefix "$2" "${@:3}" "$1" >"$TMPDIR/onecfg.log" 2>&1
}

# find_first VARIABLE COUNT COMMAND...: bisects for the lowest number from 0 to COUNT for which the command succeeds. It must succeed for
# COUNT. Tries COUNT - 1 first, because a new entry is usually last.
find_first() {
  local low=-1 high=$2 middle=$(($2 - 1))
  while ((high - low > 1)); do
    if "${@:3}" "$middle"; then high=$middle; else low=$middle; fi
    middle=$(((low + high) / 2))
  done
  printf -v "$1" %s "$high"
}

# is_rejected LINES ROOT COUNT: true if onecfg rejects the first COUNT lines
is_rejected() {
  head -n "$3" "$1" >"$TMPDIR/some"
  (($3 > 0)) && ! run_onecfg_patch "$TMPDIR/some" "$2" --noop
}

# find_rejected_line LINES ROOT: prints the line number
find_rejected_line() {
  local line count
  count=$(wc -l <"$1")
  find_first line "$count" is_rejected "$1" "$2"
  is_rejected "$1" "$2" "$line" || true
  echo "$line"
}

# get_onecfg_error: prints only the first line, because a crash logs several
get_onecfg_error() {
  local message
  message=$(sed -nE '/^(ERROR|FATAL) *: *(FAILED - )?/{s///p;q}' "$TMPDIR/onecfg.log")
  [[ -n $message ]] || message=$(cause "$TMPDIR/onecfg.log")
  echo "${message%[.!]}"
}
