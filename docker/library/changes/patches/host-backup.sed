# Expect: grant_backup
# Expect: check_backup
# The host may only add a backup, and the front-end checks the snapshot that the host names.
s/^ *rds\.resticenv_rb$/&\n    rds.grant_backup/
/^short_id = /a\
begin\
    rds.check_backup(short_id.b, vm_id, vm_dir, xml)\
rescue Problem => e\
    abort e.message\
end
