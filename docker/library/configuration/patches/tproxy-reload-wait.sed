# Files: vnm/tproxy.rb? vnm/tproxy?
# Reject: run_tproxy\('(start|reload)'\)
# Each NIC that starts or stops runs the proxy's script twice. Now `start reload` starts the missing daemons, and reloads the others.
s/^( *run_tproxy\()'start'\)$/\1'start reload')/
/^ *run_tproxy\('reload'\)$/d
s/^( *if !pid\.nil\? && )argv\[0\] == 'reload'$/\1argv.include?('reload')/
