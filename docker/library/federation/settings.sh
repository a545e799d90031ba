# shellcheck shell=bash
# Federation settings for OpenNebula's configuration files.

load configuration/settings configuration/onecfg federation/zone

# print_federation_settings HOME: a zone starts standalone until it has joined
print_federation_settings() {
  local id mode=MASTER
  id=$(get_zone_id "$1")
  if is_slave; then
    if [[ $id == 0 ]]; then
      return 0
    fi
    mode=SLAVE
    print_setting "$ONED_CONF" FEDERATION/MASTER_ONED quoted "$OPENNEBULA_MASTER_ONED"
  elif [[ -z ${OPENNEBULA_FEDERATION:-} ]]; then
    [[ $id == 0 ]] ||
      stop "this front-end is zone $id of a federation, but \`federation\` isn't set. Restore the setting, or leave the federation by setting federation.mode to \"master\"."
    return 0
  fi
  print_setting "$ONED_CONF" FEDERATION/MODE quoted "$mode"
  print_setting "$ONED_CONF" FEDERATION/ZONE_ID text "$id"
  if grep -qs '^default_zone:' "$PRISTINE/etc/fireedge-server.conf"; then
    print_setting /etc/one/fireedge-server.conf default_zone/id text "$id"
  fi
}

# apply_zone_settings: configures a zone that joined after the prepare role ran, and unblocks its daemons
apply_zone_settings() {
  is_slave || return 0
  if grep -q '^ *MODE *= *"SLAVE"' "$ONED_CONF"; then
    return 0
  fi
  print_federation_settings "$HOME" | format_settings >"$TMPDIR/lines"
  run_onecfg_patch "$TMPDIR/lines" / || stop "failed to apply the federation configuration: $(cause "$TMPDIR/onecfg.log")"
  rm -f "$HOME/.opennebula-kubernetes/serveradmin.next"
}

# stage_zone_account HOME: generates a joining zone's service account, which its daemons wait for
stage_zone_account() {
  local next=$1/.opennebula-kubernetes/serveradmin.next name=serveradmin-${OPENNEBULA_ZONE:-}
  if is_slave && [[ $(get_zone_id "$1") == 0 ]]; then
    if [[ ! -s $next || $(<"$next") != "$name:"* ]]; then
      write_random_login "$next" "$name"
    fi
  elif [[ -s $next && $(<"$next") == serveradmin-* ]]; then
    # The join has finished or was canceled.
    rm -f "$next"
  fi
}
