# Files: ruby/OpenNebulaDriver.rb
# Hosts get only the login that an operation needs: see confinement/README.md. It follows vm-admission.sed, so a refused action gets none.
$a\
require '/usr/local/lib/opennebula-kubernetes/confinement/driver'
