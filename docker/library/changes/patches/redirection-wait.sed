# The network drivers don't get the VM's state, without which operations/network-hook treats each boot as a migration.
s/^ *XPATH_LIST = \[$/& 'LCM_STATE',/
