# shellcheck shell=bash
# Keeps the generated backup passwords on the data volume. A retained volume outlives its namespace, but the Secret with the
# passwords doesn't, and `destroy` removes them from the state.

load identity/credentials runtime/front-end

readonly KEPT_PASSWORDS=/etc/opennebula/kept-passwords

# exchange_backup_passwords: adds the passwords of the Secret to the data volume, and lets restic try all that are there
exchange_backup_passwords() {
  local files=("$KEPT_PASSWORDS"/*) recovered=$TMPDIR/recovered-passwords
  [[ -s ${files[0]} ]] || return 0
  # The file is outside the directories that a backup or a clone contains.
  local merge='cd /var/lib/one && umask 077 && touch .backup-passwords && sort -u .backup-passwords - >.backup-passwords.new &&
    sync .backup-passwords.new && mv .backup-passwords.new .backup-passwords && cat .backup-passwords'
  if awk 1 "${files[@]}" | run_in_front_end "flock /var/lib/one/.backup-passwords.lock -c '$merge'" | write_secret "$recovered"; then
    export OPENNEBULA_RECOVERED_PASSWORDS=$recovered
  else
    say "the backup passwords can't be stored on the data volume, for the reason above. The backup continues."
  fi
}
