# The front-end keeps the VM's definition that it sends to the host, and compares the backup with it.
/^ *def backup_disks_sh\(/a\
            File.write("/run/one/description-#{ARGV[4]}", @xml, perm: 0o600)
