# shellcheck shell=bash
# Writes /etc/one and the remotes directory: the packaged files, then the user's files, then the settings.

load configuration/onecfg configuration/settings configuration/remotes configuration/patches federation/settings \
  edge/capacity login/drivers simulation/drivers

readonly COPY=$TMPDIR/copy ORIGINAL=$TMPDIR/original OWN_CONFIG_FILES=/etc/opennebula/config-files
# All lines for onecfg, and the user's part of them.
readonly LINES_FILE=$TMPDIR/lines USER_LINES=$TMPDIR/user-lines

# write_configuration HOME [COUNT]: applies all of the user's settings, or the first COUNT
write_configuration() {
  local own
  rm -rf "$COPY" "$ORIGINAL"
  mkdir -p "$COPY/etc/one" "$COPY/var/lib/one/remotes/etc"
  cp -a "$PRISTINE/etc/." "$COPY/etc/one/"
  cp -a "$PRISTINE/remotes/etc/." "$COPY/var/lib/one/remotes/etc/"
  # At the packaged CPU priority, the drivers miss oned's start deadline on a busy node.
  [[ ! -e $COPY/etc/one/defaultrc ]] || sed -i 's/^PRIORITY=19$/PRIORITY=0/' "$COPY/etc/one/defaultrc"
  copy_own_files configFiles "$OWN_CONFIG_FILES" "$COPY/etc/one"
  copy_own_files remotes "$OWN_REMOTES" "$COPY/var/lib/one/remotes" -path "$OWN_REMOTES/etc/*"
  {
    pod_settings
    raft_settings
    federation_settings "$1"
    address_settings
    database_settings
    encryption_settings
  } | as_lines | write_secret "$LINES_FILE"
  { encrypted_attributes && restricted_attributes; } >>"$LINES_FILE"
  own=$(wc -l <"$LINES_FILE")
  { users_settings "$SETTINGS/settings" && list_secret_settings; } | write_secret "$USER_LINES"
  head -n "${2:--0}" "$USER_LINES" >>"$LINES_FILE"
  [[ ! -s $USER_LINES ]] || cp -a "$COPY" "$ORIGINAL"
  patch "$LINES_FILE" "$COPY" || report_refusal "$own"
  [[ ! -s $USER_LINES ]] || verify_files "$own"
  ! is_simulated || simulate_hypervisors "$COPY"
  write_monitor_keys "$COPY/etc/one/monitor"
  fill "$COPY/etc/one" /etc/one
  fill "$PRISTINE/remotes" /var/lib/one/remotes
  cp -a "$COPY/var/lib/one/remotes/etc/." /var/lib/one/remotes/etc/
  reserve_connections "$ONED_CONF"
  limit_logins /etc/one
  correct_drivers /var/lib/one/remotes "$1"
  add_probe /var/lib/one/remotes
  patch_drivers /var/lib/one/remotes | while read -r mismatch; do
    say "warning: $mismatch of OpenNebula $(<"$PRISTINE/remotes/VERSION"). Test that driver before you rely on it."
  done
  copy_own_files remotes "$OWN_REMOTES" /var/lib/one/remotes ! -path "$OWN_REMOTES/etc/*"
  patch_own_agent /var/lib/one/remotes
  write_server_auth
  write_remotes_digest /var/lib/one/remotes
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

# verify_files OWN: reads the changed files back, and sets `difference` if they aren't as the settings say. The first OWN lines are the
# image's. Only the preflight fails for that, because a front-end that has run with these files must be able to restart.
verify_files() {
  local result
  difference=
  if ! result=$(ruby --disable=gems "$LIBRARY/configuration/verification.rb" "$LINES_FILE" "$1" "$ORIGINAL" "$COPY" 2>"$TMPDIR/verification.log"); then
    # Ruby's message may quote a secret value.
    result=$(sed -nE '1s/^([^ ]+:[0-9]+):.*/ at \1/p' "$TMPDIR/verification.log")
    difference="settings: failed to read the changed files back$result. Report this as a bug."
  elif [[ -n $result ]]; then
    difference="$(describe_setting "${result%% *}"): ${result#* }. Correct the entry, or make the change in a file of \`configFiles\` or \`remotes\`."
  fi
  [[ -z $difference ]] || say "warning: $difference"
}

# describe_setting NUMBER: names one of the user's lines and its key, without the value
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
  users_settings "$SETTINGS/settings" | wc -l
}

# read_key FILE NUMBER: the file, action and key of a line
read_key() {
  sed -n "$2p" "$1" | sed -E 's/^([^ ]+ +[^ ]+ +("([^"\\]|\\.)*"|[^ ]+)).*/\1/'
}

# report_refusal OWN: names the first line that onecfg refuses. The first OWN lines are the image's. onecfg's message may quote the
# line, so it isn't shown for a secret one.
report_refusal() {
  local own=$1 line place file action reason="onecfg rejected the line"
  line=$(first_refused "$LINES_FILE" "$COPY")
  read -r file action _ < <(read_key "$LINES_FILE" "$line")
  place="a built-in setting of this image ($(read_key "$LINES_FILE" "$line"))"
  ((line <= own)) || place=$(describe_setting $((line - own)))
  [[ $file != /* || -e $COPY$file ]] ||
    stop "$place: OpenNebula $(<"$PRISTINE/remotes/VERSION") has no file $file. Correct the file name or remove the line."
  if ((line <= own + $(count_plain_settings))); then
    cat "$TMPDIR/onecfg.log" >&2
    reason+=": $(refusal)"
  fi
  case $action in
  ins) reason+=". \"ins\" needs an existing parent, and a value that isn't there yet" ;;
  rm) reason+=". \"rm\" needs an existing key or list element" ;;
  esac
  stop "$place: $reason. Correct or remove it."
}

# require_time_zone: the C library takes UTC for a zone that it doesn't know, and says nothing
require_time_zone() {
  [[ -z ${TZ:-} || -f /usr/share/zoneinfo/$TZ ]] ||
    stop "timeZone: this image has no time zone data for $TZ. Use the current name of the zone, such as Europe/Kyiv for Europe/Kiev."
}
