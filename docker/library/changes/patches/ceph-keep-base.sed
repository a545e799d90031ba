# The driver deletes an increment's base snapshot before the upload. If that fails, the next increment needs the same base, so this deletes
# the one before it.
s/^( *old_snapshot = "one_backup_#\{@vm_backup_config\[:last_increment\])/\1 - 1/
