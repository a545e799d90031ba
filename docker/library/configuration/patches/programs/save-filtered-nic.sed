# Files: ruby/opennebula/virtual_machine_ext.rb
# A NIC inherits these restricted attributes from its network, so the VM's owner couldn't save it as a template.
s/^ *REMOVE_VNET_ATTRS = \[/&'FILTER_IP_SPOOFING', 'FILTER_MAC_SPOOFING', /
