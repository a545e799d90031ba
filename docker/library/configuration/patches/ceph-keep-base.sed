# Files: tm/lib/ceph.rb
# Expect: :last_increment\] - 1|backup_snapshots_cleanup_sh
# The driver deletes an increment's base snapshot before the upload. If that fails, the next increment needs the same base, so this deletes
# the one before it. Releases with the second method have no such fault.
s/^( *old_snapshot = "one_backup_#\{@vm_backup_config\[:last_increment\])/\1 - 1/
$a\
# Patched by ceph-keep-base.sed.
