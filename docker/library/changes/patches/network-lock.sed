# The drivers release their lock between deleting and creating a VM's rules. Of two callers, one then fails, and deletes the rules of the
# other. This lock lasts until the action exits. operations/network-hook takes it too, and the variable tells child processes that it is held.
/^ *def initialize\(vm_tpl,/a\
            if !ENV['ONE_VM_NETWORK_LOCK'] && File.basename($PROGRAM_NAME).match?(/\\A(pre|post|clean|update_\\w+)\\z/)\
                ENV['ONE_VM_NETWORK_LOCK'] = "/tmp/onevnm-vms-#{vm_tpl.b[/<ID>(\\d+)</, 1].to_i % 256}-lock"\
                ($vm_network_lock = File.open(ENV['ONE_VM_NETWORK_LOCK'], 'a')).flock(File::LOCK_EX)\
            end
