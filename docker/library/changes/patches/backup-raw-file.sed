# Reject: \.convert\([^)]*:U => ''\)
# A guest decides what a raw disk's first bytes are, so `qemu-img` must not guess its format.
s/(\.convert\(.*:U => '')\)$/\1, **(@vm.elements["TEMPLATE\/DISK[DISK_ID='#{did}']\/DRIVER"]\&.text == 'raw' ? { :f => 'raw' } : {}))/
