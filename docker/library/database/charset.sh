# shellcheck shell=bash
# oned connects with the database's default character set, and exits if its tables have another one. It sends UTF-8 regardless, so
# converting latin1 tables would garble their text. Tables therefore keep their character set, and the database's default follows.

# match_character_set COMMAND...: gives the database the collation of OpenNebula's tables. COMMAND runs the statements on stdin in it.
match_character_set() {
  local collation
  collation=$("$@" <<<"SELECT table_collation FROM information_schema.tables
    WHERE table_schema = DATABASE() AND table_name = 'system_attributes' AND BINARY table_collation <> BINARY @@collation_database") || return
  [[ -n $collation ]] || return 0
  say "setting the database's default collation to $collation, which OpenNebula's tables use"
  "$@" <<<"ALTER DATABASE CHARACTER SET ${collation%%_*} COLLATE $collation"
}
