# The steps of a live migration delete the VM directory on one host without checking where the VM runs.
1{
/ruby/a\
system('/usr/bin/ruby', '/usr/local/lib/opennebula-kubernetes/drivers/main.rb', 'migration', $PROGRAM_NAME, *ARGV.first(6)) || exit(1)
/bash/a\
/usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb migration "$0" "${@:1:6}" || exit
}
