# A backup stores qcow2, but the VM keeps the disk's declared format, so a raw disk must be converted back.
# VM owners can write that format, so the shell gets only "true" or "false".
s/^( *)ssh #\{rhost\} dd of=(.+) bs=64k conv=sparse$/& \&\&\
\1{ #{action.vm["\/VM\/TEMPLATE\/DISK[DISK_ID='#{id}']\/DRIVER"] != 'raw'} ||\
\1ssh #{rhost} 'qemu-img convert -f qcow2 -O raw \2 \2.raw \&\& mv \2.raw \2' <\/dev\/null; }/
