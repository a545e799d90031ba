# Expect: def parse_paths\(snaps,
# Expect: def pull_disks\(disks, rhost, wdir
# The driver checks the paths and disks that it reads from a backup.
$a\
require '/usr/local/lib/opennebula-kubernetes/confinement/snapshots'\
Restic.prepend(Confinement::Snapshots)
