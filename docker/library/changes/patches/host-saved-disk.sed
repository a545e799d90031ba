# Reject: \| +cat - >
# "Save as" unpacks the host's archive in the image datastore, and checks no disk.
s|^( *dst_cmd = ")tar -xSf - -C .*|\1/usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb save #{dst.path}"|
s|^( *)\$TAR -xSf - -C \$DST_DIR$|\1/usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb save $DST_PATH|
s|cat - (> "\$DST_PATH")$|/usr/bin/ruby /usr/local/lib/opennebula-kubernetes/imports/filter.rb \1|
