# LVM disks are restored in place. A sparse copy would keep newer data wherever the backup has zeros. 7.0 has no "fsync" here.
s/^( *dd if=.*\.raw' of=.* conv=)sparse(,fsync)?$/\1fsync/
