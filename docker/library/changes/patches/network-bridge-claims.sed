# Expect: prepend Drivers::BridgeClaims.*def list_bridges.*def create_bridge\(nic\)
# The last VM that leaves a bridge deletes it, although another VM is starting there. See drivers/bridge_claims.rb.
/^ *def initialize\(vm_tpl,/i\
        require_relative 'bridge_claims'\
        prepend Drivers::BridgeClaims\

