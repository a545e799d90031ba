# Datastore drivers on the front-end send the VMs' disk sizes to the public monitoring port, unsealed. All of them load this file after
# the one that defines the function.
$a\
\
function send_to_monitor {\
    [ "$2" != 0 ] || /usr/bin/ruby /usr/local/lib/opennebula-kubernetes/monitoring/disk_sizes.rb <<<"$4"\
}
