# Files: ruby/OpenNebulaDriver.rb
# The drivers check a VM's attributes before each action: see admission/README.md.
$a\
require '/usr/local/lib/opennebula-kubernetes/admission/driver'
