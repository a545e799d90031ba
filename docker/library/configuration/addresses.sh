# shellcheck shell=bash
# Writes `monitorAddress` and `tproxy` to their two files, when the pod starts and when the values change. oned reads neither.

load configuration/onecfg configuration/settings identity/credentials

readonly NETWORK_CONF=/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf
readonly DECLARED_ADDRESSES=/etc/opennebula/addresses/addresses.json
# Has the two files before any patch, their other settings, and the applied values.
readonly ADDRESSES_RUN=/run/one/addresses
readonly APPLIED_ADDRESSES=$ADDRESSES_RUN/applied.json
# The two files, by their keys in enrolment/delivery_record.rb.
declare -gA ADDRESS_FILES=([monitor]=$MONITORD_CONF [network]=$NETWORK_CONF)

# read_initial_addresses: the preflight and the build's verification have no such mount, and keep the defaults
read_initial_addresses() {
  if [[ -d ${DECLARED_ADDRESSES%/*} ]]; then
    cat "$DECLARED_ADDRESSES" || stop_for_now "the front-end's ConfigMap NAME-addresses is missing. Run \`up --refresh\` to recreate it."
  else
    echo '{"monitorAddress":"","tproxy":[]}'
  fi
}

# print_host_address_lines ADDRESSES: prints onecfg lines. An empty value keeps the file's default. In the proxy's entries, OpenNebula
# requires Ruby symbols as keys, and no empty values.
print_host_address_lines() {
  jq -r --arg monitord "$MONITORD_CONF" --arg network "$NETWORK_CONF" '
    (.monitorAddress | select(. != "") | "\($monitord) set NETWORK/MONITOR_ADDRESS \("\"\(.)\"" | tojson)"),
    (.tproxy | select(. != []) | map(with_entries(select(.value != null and .value != []) | .key |= ":" + .))
      | "\($network) set :tproxy \(tojson)")' <<<"$1"
}

# save_unpatched_address_files ROOT
save_unpatched_address_files() {
  rm -rf "$ADDRESSES_RUN"
  mkdir -m 0700 "$ADDRESSES_RUN" "$ADDRESSES_RUN/unpatched"
  (cd "$1" && cp -a --parents "${ADDRESS_FILES[@]#/}" "$ADDRESSES_RUN/unpatched")
}

# save_address_state ADDRESSES: reads all other onecfg lines from stdin, and keeps those for the two files
save_address_state() {
  awk -v monitord="$MONITORD_CONF" -v network="$NETWORK_CONF" '$1 == monitord || $1 == network' >"$ADDRESSES_RUN/lines"
  echo "$1" >"$APPLIED_ADDRESSES"
}

# apply_declared_addresses: repeats the patch of the pod's start with the ConfigMap's current values. The caller holds the lock.
apply_declared_addresses() {
  local addresses key root=$TMPDIR/root
  addresses=$(<"$DECLARED_ADDRESSES")
  [[ $addresses != "$(<"$APPLIED_ADDRESSES")" ]] || return 0
  rm -rf "$root" "$TMPDIR/backups"
  cp -a "$ADDRESSES_RUN/unpatched" "$root"
  print_host_address_lines "$addresses" | cat - "$ADDRESSES_RUN/lines" >"$TMPDIR/lines"
  if [[ -s $TMPDIR/lines ]] && ! run_onecfg_patch "$TMPDIR/lines" "$root"; then
    say "onecfg rejected the new addresses: $(get_onecfg_error). Correct \`monitorAddress\` or \`tproxy\`."
    return 1
  fi
  # If this process is killed between the two files, no value counts as applied, not even the previous one.
  write_secret "$APPLIED_ADDRESSES" <<<null
  for key in "${!ADDRESS_FILES[@]}"; do replace_address_file "$key" "$root"; done
  write_secret "$APPLIED_ADDRESSES" <<<"$addresses"
  say "applied the new \`monitorAddress\` and \`tproxy\`"
}

# replace_address_file KEY ROOT: renames, because drivers read the file at any time
replace_address_file() {
  local file=${ADDRESS_FILES[$1]}
  if cmp -s "$2$file" "$file"; then return; fi
  forget_delivery "$1"
  cp -p "$2$file" "$file.new"
  touch "$file.new"
  mv -f "$file.new" "$file"
}

# forget_delivery KEY: hosts can get a value without this pod recording it, as from another leader or a killed enrollment. After a
# revert, the record would wrongly match again.
forget_delivery() {
  /usr/bin/ruby "$LIBRARY/enrolment/delivery_record.rb" forget "$1"
}
