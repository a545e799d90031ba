# Reject: " > \$TMP_SRC
# The front-end converts an image that it has copied from a bridge host.
s|(\$DD if=\$SRC .*\\") (> \$TMP_SRC")|\1 \| /usr/bin/ruby /usr/local/lib/opennebula-kubernetes/imports/filter.rb \2|
