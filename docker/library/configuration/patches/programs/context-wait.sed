# Files: mads/one_vmm_exec.rb
# A host prepares a VM's network only after the front-end has built the context disk. See drivers/deployment.rb.
/^ *class VmmAction$/a\
    require '/usr/local/lib/opennebula-kubernetes/drivers/deployment'\
    prepend Drivers::Deployment
