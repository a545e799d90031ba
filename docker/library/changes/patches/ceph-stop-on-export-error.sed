# Expect: the export failed.*the export failed
# Incremental backups ignore a failed export, so a partial disk would be stored as a successful backup.
s/^ *LocalCommand\.run\((command|diff_cmd)\)$/&.then { |export| raise "the export failed: #{export.stderr}" unless export.code == 0 }/
