# shellcheck shell=bash
# Drivers that only pretend, under the names of the real ones: hosts and machines of any database run with them, and nothing
# outside the pod is touched.

load configuration/onecfg configuration/settings

readonly SIMULATION=$LIBRARY/simulation

is_simulated() {
  [[ -n ${OPENNEBULA_SIMULATION:-} ]]
}

# driver_names KIND FILE: of the drivers that a configuration file has
driver_names() {
  grep -v '^ *#' "$2" | tr '\n' ' ' | { grep -oE "\b$1 *= *\[[^]]*\]" || (($? == 1)); } | sed -nE 's/.*[[, ]NAME *= *"([^"]*)".*/\1/p'
}

# simulate_hypervisors ROOT: after the user's own settings, so that none of them brings a real driver back
simulate_hypervisors() {
  local name program=/usr/bin/ruby driver=$SIMULATION/machine_driver.rb vm_drivers monitor_drivers
  { vm_drivers=$(driver_names VM_MAD "$1$ONED_CONF") && monitor_drivers=$(driver_names IM_MAD "$1$MONITORD_CONF"); } ||
    stop "failed to list the drivers to simulate in oned.conf and monitord.conf, for the reason above."
  [[ $OPENNEBULA_SIMULATION != twin ]] || program=/bin/bash driver=$LIBRARY/twin/machine_driver
  # The command `twin` takes the time until the last line here from its forecast.
  say "simulating the drivers"
  {
    while read -r name && [[ -n $name ]]; do
      setting "$ONED_CONF" "VM_MAD/\"$name\"/EXECUTABLE" quoted "$program"
      setting "$ONED_CONF" "VM_MAD/\"$name\"/ARGUMENTS" quoted "$driver"
    done <<<"$vm_drivers"
    while read -r name && [[ -n $name ]]; do
      setting "$MONITORD_CONF" "IM_MAD/\"$name\"/EXECUTABLE" quoted /usr/bin/ruby
      setting "$MONITORD_CONF" "IM_MAD/\"$name\"/ARGUMENTS" quoted "$SIMULATION/hypervisors.rb"
    done <<<"$monitor_drivers"
  } | as_lines >"$TMPDIR/simulation"
  patch "$TMPDIR/simulation" "$1" || stop "the drivers can't be simulated: $(refusal)"
  say "the drivers are simulated"
}

# simulate_storage FOLDER: in the place of the drivers of datastores, disks, marketplaces and addresses
simulate_storage() {
  local file
  install -m 0750 "$SIMULATION/storage" "$1/simulation"
  for file in "$1"/{tm,datastore,market,ipam}/*/*; do
    [[ ! -x $file || -d $file ]] || ln -sfn ../../simulation "$file"
  done
}
