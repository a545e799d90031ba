# shellcheck shell=bash
# Prepares OpenNebula's external authentication drivers.

load database/live runtime/waiting

# expire_saml_groups HOME: the SAML driver refreshes this list after 5 minutes, and would take a new, empty file for a fresh one
expire_saml_groups() {
  touch -d @0 "$1/saml_groups_1.yaml"
}

# ignore_username_case: the LDAP driver lowercases user names, and SQLite, unlike MariaDB, compares case-sensitively. Waits for oned to
# create its tables.
ignore_username_case() {
  local definition
  if on_server; then
    return 0
  fi
  grep -Eq '^[[:space:]]*DEFAULT_AUTH[[:space:]]*=[[:space:]]*"ldap"' /etc/one/oned.conf || return 0
  wait_for_oned
  definition=$(ask_live "SELECT sql FROM sqlite_master WHERE name = 'user_pool' AND sql NOT LIKE '%NOCASE%'
    AND NOT EXISTS (SELECT 1 FROM user_pool GROUP BY lower(name) HAVING COUNT(*) > 1)")
  # The definition may have several lines.
  definition=$(sed -Ezn 's/user_pool/user_pool_new/; s/ name VARCHAR\([0-9]+\)/& COLLATE NOCASE/; s/UNIQUE ?\(name\)/UNIQUE (name COLLATE BINARY)/p' <<<"$definition")
  [[ -n $definition ]] || return 0
  run_transaction <<SQL || say "user names are still case-sensitive, for the reason above"
BEGIN IMMEDIATE;
$definition;
INSERT INTO user_pool_new SELECT * FROM user_pool;
DROP TABLE user_pool;
ALTER TABLE user_pool_new RENAME TO user_pool;
CREATE INDEX user_pool_by_name ON user_pool (name);
COMMIT;
SQL
}
