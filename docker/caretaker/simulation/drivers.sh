# shellcheck shell=bash
# Replaces the drivers with simulators of the same names, so that any database runs without affecting anything outside the pod.

load configuration/onecfg configuration/settings

readonly SIMULATION=$LIBRARY/simulation

is_simulated() {
  [[ -n ${OPENNEBULA_SIMULATION:-} ]]
}

list_driver_names() {
  grep -v '^ *#' "$2" | tr '\n' ' ' | { grep -oE "\b$1 *= *\[[^]]*\]" || (($? == 1)); } | sed -nE 's/.*[[, ]NAME *= *"([^"]*)".*/\1/p'
}

# simulate_hypervisors ROOT LINES: must follow the user's settings, which could restore a real driver. Appends its settings to the file LINES.
simulate_hypervisors() {
  local name program=/usr/bin/ruby driver=$SIMULATION/machine_driver.rb vm_drivers monitor_drivers
  { vm_drivers=$(list_driver_names VM_MAD "$1$ONED_CONF") && monitor_drivers=$(list_driver_names IM_MAD "$1$MONITORD_CONF"); } ||
    stop "failed to list the drivers to simulate in oned.conf and monitord.conf, for the reason above."
  if [[ $OPENNEBULA_SIMULATION == twin ]]; then
    program=/bin/bash driver=$LIBRARY/twin/machine_driver
  fi
  # `twin` subtracts the time between this function's two log lines from its estimate.
  say "simulating the drivers"
  {
    while read -r name && [[ -n $name ]]; do
      print_setting "$ONED_CONF" "VM_MAD/\"$name\"/EXECUTABLE" quoted "$program"
      print_setting "$ONED_CONF" "VM_MAD/\"$name\"/ARGUMENTS" quoted "$driver"
    done <<<"$vm_drivers"
    while read -r name && [[ -n $name ]]; do
      print_setting "$MONITORD_CONF" "IM_MAD/\"$name\"/EXECUTABLE" quoted /usr/bin/ruby
      print_setting "$MONITORD_CONF" "IM_MAD/\"$name\"/ARGUMENTS" quoted "$SIMULATION/hypervisors.rb"
    done <<<"$monitor_drivers"
  } | format_settings | tee -a "$2" >"$TMPDIR/simulation"
  run_onecfg_patch "$TMPDIR/simulation" "$1" || stop "the drivers can't be simulated: $(get_onecfg_error)"
  say "the drivers are simulated"
}

# simulate_storage DIRECTORY: replaces the datastore, transfer, marketplace and IPAM drivers
simulate_storage() {
  local file
  install -m 0750 "$SIMULATION/storage" "$1/simulation"
  for file in "$1"/{tm,datastore,market,ipam}/*/*; do
    if [[ -x $file && ! -d $file ]]; then
      ln -sfn ../../simulation "$file"
    fi
  done
}
