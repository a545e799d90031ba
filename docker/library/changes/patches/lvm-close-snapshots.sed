# The snapshot of a failed backup keeps the VM's thin pool active, and a pool that is active on two hosts is destroyed.
# In the states 60 and 61, the source host has failed.
/^\. \$TMCOMMON$/a\
[[ $(lcm_state "$VMID") == 6[01] ]] ||\
    /bin/bash /usr/local/lib/opennebula-kubernetes/drivers/snapshots.sh "${SRC_HOST:-${SRC%%:*}}" "$VMID" || exit
