# Every driver of oned requires this file.
$a\
require '/usr/local/lib/opennebula-kubernetes/drivers/loader'
