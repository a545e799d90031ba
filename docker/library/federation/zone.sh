# shellcheck shell=bash
# This front-end's zone ID: 0, unless a federation master has assigned one.

# Contains the ID and the shared schema version. Relative to HOME, and included in database copies and backups.
readonly ZONE_FILE=.opennebula-kubernetes/zone

# get_zone_id [HOME]
get_zone_id() {
  local id=0 file=${1:-$HOME}/$ZONE_FILE
  if [[ -s $file ]]; then
    read -r id _ <"$file"
  fi
  echo "$id"
}

is_slave() {
  [[ ${OPENNEBULA_FEDERATION:-} == slave ]]
}
