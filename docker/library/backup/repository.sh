# shellcheck shell=bash
# Access to the backup repository.

load identity/credentials

run_repository_task() {
  read_secret "${REPOSITORY_SECRETS:-/etc/opennebula/repository}/password" >/dev/null
  ruby "$LIBRARY/backup/main.rb" "$@"
}

# verify_backup_set DIRECTORY [OPTION]: verifies the manifest's checksums
verify_backup_set() {
  jq -r '.checksums | to_entries[] | "\(.value)  ./\(.key)"' "$1/manifest.json" >"$TMPDIR/checksums" &&
    (cd "$1" && sha256sum --check --quiet --strict "${@:2}" "$TMPDIR/checksums" >&2)
}
