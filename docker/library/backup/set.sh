# shellcheck shell=bash
# The content of a backup in the folder SET: the database, the files that belong to it, and a manifest.

load database/live identity/credentials

# refuse_unfinished: a start that moves or upgrades the database takes minutes, and has only a part of it on the server then
refuse_unfinished() {
  local found=upgraded
  [[ -e $HOME/.opennebula-kubernetes/upgrading ]] || found=$(ask_live "SELECT 'moved' FROM information_schema.tables
    WHERE table_schema = DATABASE() AND table_name = 'opennebula_kubernetes'") || stop "failed to check whether the database is complete, for the reason above."
  [[ -z $found ]] || stop_for_now "the database is being $found. The next backup will include the complete database."
}

# While oned goes on writing, the copy is consistent.
copy_database() {
  if on_server; then
    refuse_unfinished
    dump_live >"$SET/database.sql" || stop "failed to dump the database, for the reason above."
    refuse_unfinished
    # Older backups would go for half a database.
    tail -n 1 "$SET/database.sql" | grep -a '^-- Dump completed' >/dev/null || stop "the database dump is truncated. Try again."
  else
    [[ -s $HOME/one.db ]] || stop "$HOME/one.db is missing: there is nothing to back up before oned's first start."
    ask_live "VACUUM INTO '$SET/database.sqlite'" || stop "failed to copy the database, for the reason above."
    [[ -s $SET/database.sqlite ]] || stop "the database copy is empty. Try again."
  fi
}

# copy_into FOLDER FROM: except for what belongs to this volume or pod, and the address that `onezone set` has left
copy_into() {
  mkdir -p "$SET/$1"
  rsync -a --exclude lock --exclude /one_endpoint --exclude '/raft*' --exclude '/copy-*' --exclude '*.new' --exclude /provisions "$2/" "$SET/$1/"
}

copy_files() {
  local folder servers
  [[ -s $HOME/.one/one_key ]] ||
    stop "$HOME/.one/one_key, which decrypts parts of the database, is missing: there is nothing to back up before oned's first start."
  # OpenNebula's servers keep files in a folder with their name.
  servers=$(cd "$LIBRARY/roles" && echo one*)
  for folder in .one .ssh .opennebula-kubernetes vms $servers; do
    [[ ! -d $HOME/$folder ]] || copy_into "home/$folder" "$HOME/$folder"
  done
  copy_into etc /etc/one
  copy_into remotes-etc "$HOME/remotes/etc"
  # The Secret's files are links.
  mkdir -p "$SET/host-key"
  cp -L /etc/opennebula/hostkey/ssh_host_key{,.pub} "$SET/host-key/"
}

print_checksums() (
  cd "$SET" && find . -type f -print0 | sort -z | xargs -0 sha256sum |
    jq -Rn '[inputs | capture("^(?<value>[0-9a-f]+)  [.]/(?<key>.*)$")] | from_entries'
)

write_manifest() {
  local schema checksums version id restored
  schema=$(ask_live "SELECT version FROM local_db_versioning ORDER BY oid DESC LIMIT 1") ||
    stop "failed to query the database schema version, for the reason above."
  checksums=$(print_checksums)
  restored=$(restored_backup) || stop "failed to query the time of the last restore, for the reason above."
  version=$(<"$HOME/remotes/VERSION")
  id=$(cloud)
  jq -n --arg version "$version" --arg schema "$schema" --arg cloud "$id" \
    --arg time "$(date -u +%Y-%m-%dT%H:%M:%SZ)" --arg restored "$restored" --slurpfile checksums <(echo "$checksums") \
    '{version: $version, schema: $schema, cloud: $cloud, time: $time, restored: $restored, checksums: $checksums[0]}' >"$SET/manifest.json"
}
