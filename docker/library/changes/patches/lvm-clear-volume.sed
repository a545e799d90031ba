# A new thick volume has the data of earlier ones, which a sparse copy would keep wherever the disk has zeros.
s/(\| \$TAR -xO 2> \/dev\/null) > "\$DEV"$/\1 | $DD of="$DEV" bs=64k conv=sparse,fdatasync/
s/conv=sparse,fdatasync$/conv=fdatasync$([ "$LVM_THIN_ENABLE" != yes ] || echo ,sparse)/
