# Files: tm/lib/backup_qcow2.rb tm/lib/backup_kvm.rb?
# Reject: \.convert\([^)]*:U => ''\)
# A guest decides what a raw disk's first bytes are, so `qemu-img` must not guess its format. From 7.4, only the second file converts disks.
s/(\.convert\(.*:U => '')\)$/\1, **(@vm.elements["TEMPLATE\/DISK[DISK_ID='#{did}']\/DRIVER"]\&.text == 'raw' ? { :f => 'raw' } : {}))/
$a\
# Patched by backup-raw-file.sed.
