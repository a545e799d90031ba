# Files: datastore/fs/clone
# Reject: " > \$TMP_SRC
# From 7.4, the front-end converts an image that it has copied from a bridge host.
s|(\$DD if=\$SRC .*\\") (> \$TMP_SRC")|\1 \| /usr/bin/ruby /usr/local/lib/opennebula-kubernetes/imports/filter.rb \2|
$a\
# Patched by host-bridge-image.sed.
