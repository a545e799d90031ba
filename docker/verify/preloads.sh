# shellcheck shell=bash
# Verifies that the libraries which the roles preload into oned replace the functions that oned calls.

# verify_binding PROGRAM LIBRARY SYMBOL...: asks the dynamic linker where it binds each symbol. That fails if the program is linked
# statically or has stopped calling the function.
verify_binding() {
  local program=$1 library=$2 bindings symbol
  bindings=$(LD_PRELOAD=$library LD_BIND_NOW=1 LD_DEBUG=bindings "$program" --version 2>&1 | grep -F " to $library ") || true
  for symbol in "${@:3}"; do
    grep -F "binding file $program " <<<"$bindings" | grep -F "\`$symbol'" >/dev/null ||
      report_ineffective "$(basename "$library" .so)" "$library doesn't replace $symbol in $program"
  done
}

is_elf() {
  [[ $(head -c 4 "$1") == $'\x7fELF' ]]
}

# verify_onedb_binding LIBRARY: onedb calls the client library from a Ruby extension
verify_onedb_binding() {
  local bindings
  bindings=$(LD_PRELOAD=$1 LD_BIND_NOW=1 LD_DEBUG=bindings ruby -r load_opennebula_paths -e 'require "mysql2"' 2>&1 | grep -F " to $1 ") || true
  grep -F '/mysql2.so ' <<<"$bindings" | grep -F "\`mysql_real_connect'" >/dev/null ||
    report_ineffective failures "$1 doesn't replace mysql_real_connect in onedb"
}
