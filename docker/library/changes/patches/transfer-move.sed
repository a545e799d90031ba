# The drivers delete the destination without checking the source, so repeating a finished move deletes the only copy.
/^if src\.dir == dst\.dir$/i\
exec('/usr/bin/ruby', '/usr/local/lib/opennebula-kubernetes/drivers/main.rb', 'move', *ARGV.first(3))
/^(if \[ "\$SRC_DIR" == "\$DST_DIR" \]|ssh_make_path "\$DST_HOST" "\$DST_PATH"$)/i\
exec /usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb move "$1" "$2" "$3"
# Between shared datastores, a repeat moves the source into its own partial copy.
/^ssh_exec_and_log "\$DST_HOST" "mv /i\
exec /usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb move "$DST_HOST:$SRC_PATH" "$2" "$3"
# The lvm driver ignores the result of the ssh driver.
s|action\.tm_call\('ssh'\)$|exec("#{__dir__}/../ssh/mv", *ARGV) # repeat-guard|
