# The drivers overwrite a persistent image in place, also with a disk that is already partly deleted.
/^mvds = /i\
exec('/usr/bin/ruby', '/usr/local/lib/opennebula-kubernetes/drivers/main.rb', 'writeback', 'local', *ARGV.first(3))
/^CONVERT_CMD=/i\
exec /usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb writeback ssh "$1" "$2" "$3"
/^MV_SNAPSHOTS=/i\
exec /usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb writeback shared "$1" "$SRC_HOST:$2" "$3"
