# As backup-raw-file.sed, for volumes, which are always raw.
s/(qemu-img convert -m 4) (-O qcow2 )/\1 -f raw \2/
