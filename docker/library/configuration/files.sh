# shellcheck shell=bash
# Writes /etc/one and the remotes directory: the packaged files, then our changed drivers, then the user's files, then the settings.

load configuration/addresses configuration/onecfg configuration/settings configuration/remotes configuration/views \
  federation/settings edge/capacity login/drivers simulation/drivers

readonly STAGED_ROOT=$TMPDIR/copy ORIGINAL=$TMPDIR/original USER_CONFIG_FILES=/etc/opennebula/config-files
readonly USER_REMOTES=/etc/opennebula/remotes
# Input for onecfg: all lines, and only the user's.
readonly LINES_FILE=$TMPDIR/lines USER_LINES=$TMPDIR/user-lines

# write_configuration HOME [COUNT]: applies all of the user's settings, or the first COUNT
write_configuration() {
  local addresses address_count built_in_count scheduler_keys
  rm -rf "$STAGED_ROOT" "$ORIGINAL"
  mkdir -p "$STAGED_ROOT/etc/one" "$STAGED_ROOT/var/lib/one/remotes/etc"
  cp -a "$PRISTINE/etc/." "$STAGED_ROOT/etc/one/"
  cp -a "$PRISTINE/remotes/etc/." "$STAGED_ROOT/var/lib/one/remotes/etc/"
  # At the packaged CPU priority, the drivers miss oned's start deadline on a busy node.
  [[ ! -e $STAGED_ROOT/etc/one/defaultrc ]] || sed -i 's/^PRIORITY=19$/PRIORITY=0/' "$STAGED_ROOT/etc/one/defaultrc"
  add_service_template_tab "$STAGED_ROOT/etc/one"
  copy_user_files configFiles "$USER_CONFIG_FILES" "$STAGED_ROOT/etc/one"
  copy_user_files remotes "$USER_REMOTES" "$STAGED_ROOT/var/lib/one/remotes" -path "$USER_REMOTES/etc/*"
  save_unpatched_address_files "$STAGED_ROOT"
  addresses=$(read_initial_addresses)
  print_host_address_lines "$addresses" | write_secret "$LINES_FILE"
  address_count=$(wc -l <"$LINES_FILE")
  scheduler_keys=$(list_scheduler_keys)
  echo "$scheduler_keys" >"$STAGED_ROOT/etc/one/.scheduler-keys"
  {
    print_pod_settings
    print_scheduler_settings "$scheduler_keys"
    print_raft_settings
    print_federation_settings "$1"
    print_address_settings
    print_database_settings
    print_encryption_settings
  } | format_settings >>"$LINES_FILE"
  { print_encrypted_attributes && print_restricted_attributes; } >>"$LINES_FILE"
  built_in_count=$(wc -l <"$LINES_FILE")
  { read_user_settings "$SETTINGS/settings" && list_secret_settings; } | write_secret "$USER_LINES"
  head -n "${2:--0}" "$USER_LINES" >>"$LINES_FILE"
  [[ ! -s $USER_LINES ]] || cp -a "$STAGED_ROOT" "$ORIGINAL"
  run_onecfg_patch "$LINES_FILE" "$STAGED_ROOT" || report_rejected_setting "$built_in_count"
  [[ ! -s $USER_LINES ]] || verify_files "$built_in_count"
  ! is_simulated || simulate_hypervisors "$STAGED_ROOT" "$LINES_FILE"
  tail -n "+$((address_count + 1))" "$LINES_FILE" | save_address_state "$addresses"
  write_monitor_keys "$STAGED_ROOT/etc/one/monitor"
  replace_contents "$STAGED_ROOT/etc/one" /etc/one
  replace_contents "$PRISTINE/remotes" /var/lib/one/remotes
  cp -r "$PRISTINE"/changed/* /var/lib/one/remotes/
  cp -a "$STAGED_ROOT/var/lib/one/remotes/etc/." /var/lib/one/remotes/etc/
  remove_unused_tabs /etc/one
  reserve_connections "$ONED_CONF"
  expire_saml_groups "$1"
  copy_user_files remotes "$USER_REMOTES" /var/lib/one/remotes ! -path "$USER_REMOTES/etc/*"
  verify_agent /var/lib/one/remotes
  write_server_auth
  ! is_simulated || simulate_storage /var/lib/one/remotes
}

# write_server_auth: fills the directory that OneFlow and OneGate mount for `:core_auth: x509`
write_server_auth() {
  local directory=/etc/one/.server-auth
  mkdir "$directory"
  grep -qs '^:core_auth: *x509' /etc/one/one{flow,gate}-server.conf || return 0
  # Ruby's message may quote a secret file.
  ruby --disable=gems "$LIBRARY/configuration/server_auth.rb" "$directory" 2>/dev/null ||
    stop "failed to copy the files for \`:core_auth: x509\`. Check that /etc/one/auth/server_x509_auth.conf is a YAML map."
}

# verify_files BUILT_IN_COUNT: sets `difference` if the patched files don't match the settings. Only the preflight fails on a difference,
# because a running front-end must be able to restart. `up` shows the preflight's file `warnings`.
verify_files() {
  local result kind number text
  difference=
  : >"$TMPDIR/warnings"
  if ! result=$(ruby --disable=gems "$LIBRARY/configuration/verification.rb" "$LINES_FILE" "$1" "$ORIGINAL" "$STAGED_ROOT" 2>"$TMPDIR/verification.log"); then
    # Ruby's message may quote a secret value.
    result=$(sed -nE '1s/^([^ ]+:[0-9]+):.*/ at \1/p' "$TMPDIR/verification.log")
    difference="settings: failed to read the changed files back$result. Report this as a bug."
  elif [[ -n $result ]]; then
    while read -r kind number text; do
      text="$(describe_setting "$number"): $text"
      if [[ $kind == difference ]]; then
        difference="$text. Correct the entry, or make the change in a file of \`configFiles\` or \`remotes\`."
      else
        echo "WARNING: $text. To keep that value, quote it or replace its YAML alias in the file." | tee -a "$TMPDIR/warnings" >&2
      fi
    done <<<"$result"
  fi
  [[ -z $difference ]] || say "warning: $difference"
}

# verify_agent DIRECTORY: likewise sets `difference` for a user's monitoring agent whose reports the front-end would drop
verify_agent() {
  local file
  [[ ${OPENNEBULA_MONITOR_AUTHENTICATION:-} != off ]] || return 0
  for file in im/run_monitord_client im/lib/monitord_client.rb; do
    if [[ -e $USER_REMOTES/$file ]] && ! grep -q ONE_MONITOR_KEY "$1/$file"; then
      difference="remotes: $file doesn't authenticate monitoring data. Base it on $PRISTINE/changed/$file of this image."
      say "warning: $difference"
    fi
  done
}

# describe_setting NUMBER: prints the source and key of a user setting, without its value
describe_setting() {
  local plain key
  plain=$(count_plain_settings)
  key=$(read_key "$USER_LINES" "$1")
  if [[ -e $SETTINGS/names ]]; then
    sed -n "$1p" "$SETTINGS/names"
  elif (($1 <= plain)); then
    echo "settings, line $1"
  else
    echo "secret-settings, line $(($1 - plain))"
  fi | tr -d '\n'
  echo " ($key)"
}

count_plain_settings() {
  read_user_settings "$SETTINGS/settings" | wc -l
}

# read_key FILE NUMBER: prints a line's file, action and key
read_key() {
  sed -n "$2p" "$1" | sed -E 's/^([^ ]+ +[^ ]+ +("([^"\\]|\\.)*"|[^ ]+)).*/\1/'
}

# report_rejected_setting BUILT_IN_COUNT: exits with the first line that onecfg rejects. Omits onecfg's message for a secret setting, which
# it may quote.
report_rejected_setting() {
  local built_in_count=$1 line origin file action reason="onecfg rejected the line"
  line=$(find_rejected_line "$LINES_FILE" "$STAGED_ROOT")
  read -r file action _ < <(read_key "$LINES_FILE" "$line")
  origin="a built-in setting of this image ($(read_key "$LINES_FILE" "$line"))"
  ((line <= built_in_count)) || origin=$(describe_setting $((line - built_in_count)))
  [[ $file != /* || -e $STAGED_ROOT$file ]] ||
    stop "$origin: OpenNebula $(<"$PRISTINE/remotes/VERSION") has no file $file. Correct the file name or remove the line."
  if ((line <= built_in_count + $(count_plain_settings))); then
    cat "$TMPDIR/onecfg.log" >&2
    reason+=": $(get_onecfg_error)"
  fi
  case $action in
  ins) reason+=". \"ins\" needs an existing parent, and a value that isn't there yet" ;;
  rm) reason+=". \"rm\" needs an existing key or list element" ;;
  esac
  stop "$origin: $reason. Correct or remove it."
}

# require_time_zone: libc silently falls back to UTC for an unknown zone
require_time_zone() {
  [[ -z ${TZ:-} || -f /usr/share/zoneinfo/$TZ ]] ||
    stop "timeZone: this image has no time zone data for $TZ. Use the current name of the zone, such as Europe/Kyiv for Europe/Kiev."
}
