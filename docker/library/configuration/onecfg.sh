# shellcheck shell=bash
# Changes configuration files with OpenNebula's `onecfg patch`.

# patch LINES ROOT [OPTION...]: makes all changes in the file LINES or none. The output is in $TMPDIR/onecfg.log.
patch() {
  RUBYOPT="${RUBYOPT:-} -r$LIBRARY/configuration/corrections.rb" ONECFG_BACKUP_DIR=$TMPDIR/backups \
    onecfg patch --all --unprivileged --prefix "$2" "${@:3}" "$1" >"$TMPDIR/onecfg.log" 2>&1
}

# find_first VARIABLE COUNT COMMAND...: sets the variable to the lowest number from 0 to COUNT for which the command succeeds, as it
# does for COUNT. It tries COUNT - 1 first, because a new entry is usually the last.
find_first() {
  local low=-1 high=$2 middle=$(($2 - 1))
  while ((high - low > 1)); do
    if "${@:3}" "$middle"; then high=$middle; else low=$middle; fi
    middle=$(((low + high) / 2))
  done
  printf -v "$1" %s "$high"
}

# is_refused LINES ROOT COUNT: true if onecfg refuses the first COUNT lines
is_refused() {
  head -n "$3" "$1" >"$TMPDIR/some"
  (($3 > 0)) && ! patch "$TMPDIR/some" "$2" --noop
}

# first_refused LINES ROOT: number of the first line that onecfg refuses
first_refused() {
  local line count
  count=$(wc -l <"$1")
  find_first line "$count" is_refused "$1" "$2"
  is_refused "$1" "$2" "$line" || true
  echo "$line"
}

# refusal: reason why onecfg made no change, in one line and its own words. Its crashes are several lines, of which the
# first tells.
refusal() {
  local words
  words=$(sed -nE '/^(ERROR|FATAL) *: *(FAILED - )?/{s///p;q}' "$TMPDIR/onecfg.log")
  [[ -n $words ]] || words=$(cause "$TMPDIR/onecfg.log")
  echo "${words%[.!]}"
}
