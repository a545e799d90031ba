# Files: tm/local/p*migrate tm/ssh/premigrate tm/ssh/postmigrate tm/shared/premigrate tm/shared/postmigrate tm/qcow2/premigrate tm/qcow2/postmigrate tm/ceph/premigrate tm/ceph/postmigrate tm/fs_lvm/premigrate tm/fs_lvm_ssh/premigrate tm/fs_lvm_ssh/postmigrate tm/lvm/premigrate? tm/lvm/postmigrate? tm/lvm/failmigrate?
# The steps of a live migration delete the VM directory on one host without checking where the VM runs.
1{
/ruby/a\
system('/usr/bin/ruby', '/usr/local/lib/opennebula-kubernetes/drivers/main.rb', 'migration', $PROGRAM_NAME, *ARGV.first(6)) || exit(1)
/bash/a\
/usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb migration "$0" "${@:1:6}" || exit
}
