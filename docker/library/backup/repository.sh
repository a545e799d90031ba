# shellcheck shell=bash
# Access to the backup repository.

load backup/checksums identity/credentials

run_repository_task() {
  read_secret "${REPOSITORY_SECRETS:-/etc/opennebula/repository}/password" >/dev/null
  ruby "$LIBRARY/backup/main.rb" "$@"
}
