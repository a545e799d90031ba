# A migration between datastores removes the domain's temporary definition, which must not affect its UEFI variables.
s/(#\{virsh_cmd\(host\)\} #\{command\} #\{@domain\})"/\1#{' --keep-nvram' if command == 'undefine'}"/
