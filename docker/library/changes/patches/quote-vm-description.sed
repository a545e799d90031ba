# The VM's XML goes into a shell command between single quotes. A quote that its owner wrote would break the restore, and the text
# after it would run as oneadmin.
s/echo '#\{driver_action\}' \|/echo '#{driver_action.gsub("'") { "'\\\\''" }}' |/
