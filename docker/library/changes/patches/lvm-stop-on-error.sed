# After a failed conversion, a partial disk would be written over the logical volume.
s/^( *)qemu-img convert .*\.raw'$/\1set -e\
&/
