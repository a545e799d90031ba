# shellcheck shell=bash
# Settings of the federation in OpenNebula's configuration.

load configuration/settings configuration/onecfg federation/zone

# federation_settings HOME: a zone that is yet to join starts on its own first
federation_settings() {
  local id mode=MASTER
  id=$(own_zone "$1")
  if is_slave; then
    [[ $id != 0 ]] || return 0
    mode=SLAVE
    setting "$ONED_CONF" FEDERATION/MASTER_ONED quoted "$OPENNEBULA_MASTER_ONED"
  elif [[ -z ${OPENNEBULA_FEDERATION:-} ]]; then
    [[ $id == 0 ]] ||
      stop "this front-end is zone $id of a federation, but \`federation\` isn't set. Restore the setting, or leave the federation by setting federation.mode to \"master\"."
    return 0
  fi
  setting "$ONED_CONF" FEDERATION/MODE quoted "$mode"
  setting "$ONED_CONF" FEDERATION/ZONE_ID text "$id"
  ! grep -qs '^default_zone:' "$PRISTINE/etc/fireedge-server.conf" ||
    setting /etc/one/fireedge-server.conf default_zone/id text "$id"
}

# adopt_zone: the settings of a zone that has joined after the role prepare wrote the configuration. Its daemons start then.
adopt_zone() {
  is_slave && ! grep -q '^ *MODE *= *"SLAVE"' "$ONED_CONF" || return 0
  federation_settings "$HOME" | as_lines >"$TMPDIR/lines"
  patch "$TMPDIR/lines" / || stop "failed to apply the federation configuration: $(cause "$TMPDIR/onecfg.log")"
  rm -f "$HOME/.opennebula-kubernetes/serveradmin.next"
}

# announce_account HOME: the daemons of a zone that joins log in with an account of its own, and wait for it
announce_account() {
  local next=$1/.opennebula-kubernetes/serveradmin.next name=serveradmin-${OPENNEBULA_ZONE:-}
  if is_slave && [[ $(own_zone "$1") == 0 ]]; then
    [[ -s $next && $(<"$next") == "$name:"* ]] || write_random_login "$next" "$name"
  elif [[ -s $next && $(<"$next") == serveradmin-* ]]; then
    # The zone has joined, or isn't to join any more.
    rm -f "$next"
  fi
}
