# shellcheck shell=bash
# Runs oned, and tells a slow node from a broken driver. oned exits with 255 in both cases, and the lines that it logs while it
# shuts down push the cause out of the container's status.

load runtime/watchdog runtime/waiting storage/vm-logs

# The line with which oned gives up on a driver, and its reason after the fixed 10 s: DriverManager.h and Driver.h.
readonly DRIVER_FAILURE='^[^[]*\[Z[0-9]*\]\[DrM\]\[E\]: Unable to start driver ' DRIVER_TIMEOUT='Driver initialization time out'
# The line with which sqlite/changes.c and mysql/failures.c end oned. Its file is in memory, because the node's disk may be the full one.
readonly DATABASE_FAILURE='^oned: the database has failed, and oned ends: ' LOST_WRITE=/run/one/database-failure
# The lines with which oned drops a change of an object's state. operations/ledger.rb reads the time of the file.
readonly DROPPED_WRITES=/run/one/dropped-writes
readonly DROPPED_WRITE='^[^[]*\[Z[0-9]*\]\[ONE\]\[E\]: \(MySQL connection error\|SQL command was: \(UPDATE\|INSERT INTO\|REPLACE INTO\) \(vm_pool\|history\|image_pool\|marketplaceapp_pool\|network_pool\|logdb\) \)'

# supervise_oned COMMAND...: runs the command that starts oned, passes signals on to it, and exits with its code. Exits with 75
# if a driver timed out, so that `up` waits for the container's next start.
supervise_oned() {
  local log copier oned guard tries code=0 failure=$TMPDIR/driver-failure
  exec {log}> >(LC_ALL=C exec stdbuf -oL sed -e "/$DRIVER_FAILURE/w $failure" -e "/$VM_LINE/w /dev/stderr" \
    -e "/$DATABASE_FAILURE/w $LOST_WRITE" -e "/$DROPPED_WRITE/e touch $DROPPED_WRITES" >&2 2> >(spool_vm_lines))
  copier=$!
  "$@" 2>&"$log" {log}>&- &
  oned=$!
  trap 'kill -TERM "$oned" 2>/dev/null || true' TERM INT
  exec {log}>&-
  kill_hung_oned &
  guard=$!
  wait_for_child "$oned" || code=$?
  kill "$guard" 2>/dev/null || true
  # The wait for the last lines is limited, because a process that outlives oned may keep the pipe open.
  for ((tries = 0; tries < 100; tries++)); do
    kill -0 "$copier" 2>/dev/null || break
    pause 0.05
  done
  # The next pod doesn't have this one's spool.
  if [[ -s $VM_LOG_SPOOL ]]; then
    pause 1.5
  fi
  if ((code == 137)) && [[ -s $LOST_WRITE ]]; then
    exit_with "$code" "oned has stopped, because its database failed ($(sed -n "\$s/$DATABASE_FAILURE//p" "$LOST_WRITE")). Check the database and its free space. oned then starts by itself."
  fi
  if ((code != 0)) && [[ -s $failure ]]; then
    report_driver_failure "$(head -n 1 "$failure" || true)"
  fi
  exit "$code"
}

# report_driver_failure LINE
report_driver_failure() {
  local details=${1#*Unable to start driver }
  if [[ $details == *"$DRIVER_TIMEOUT" ]]; then
    stop_for_now "a driver didn't start in time (${details%%:*}). If this persists, reduce the node's load, or raise the CPU request in services.oned.resources"
  fi
  exit_with 255 "failed to start driver $details. Check the driver's executable and its arguments in the configuration"
}
