# shellcheck shell=bash
# Checks that OpenNebula can accept images.

load database/live

# is_datastore_monitored: oned rejects images until it knows the default datastore's capacity, about 15 s after its first start. Always true
# outside the oned container, and after oned's first minute.
is_datastore_monitored() {
  local seconds response
  seconds=$(ps -o etimes= -C oned) || return 0
  ((${seconds%%$'\n'*} < 60)) || return 0
  response=$(ask_live "SELECT body FROM datastore_pool WHERE oid = 1") || return 0
  [[ $response != *'<TOTAL_MB>0<'* ]]
}
