# Files: ruby/OpenNebulaDriver.rb
# The drivers publish their actions: see operations/README.md.
$a\
require '/usr/local/lib/opennebula-kubernetes/operations/driver'
