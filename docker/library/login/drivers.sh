# shellcheck shell=bash
# Corrects OpenNebula's drivers for users who are kept elsewhere.

load database/live runtime/waiting

# correct_drivers REMOTES HOME
correct_drivers() {
  local driver
  for driver in ldap saml; do
    [[ ! -e $1/auth/$driver/authenticate ]] || install -m 0750 "$LIBRARY/login/$driver.rb" "$1/auth/$driver/authenticate"
  done
  # The SAML driver renews this list of groups when it is five minutes old. A new list counts as fresh even if it is
  # empty, so it gets an old date.
  touch -d @0 "$2/saml_groups_1.yaml"
}

# limit_logins ETC: oned's authentication driver exports the variables of this file
limit_logins() {
  mkdir -p "$1/auth"
  printf '\nRUBYOPT=-r%s\n' "$LIBRARY/login/limit.rb" >>"$1/auth/authrc"
}

# ignore_case_of_users: the LDAP driver makes users in small letters, and SQLite would not find them by capitals, as MariaDB does.
# That needs oned's tables, so it waits for them.
ignore_case_of_users() {
  local definition
  ! on_server && grep -Eq '^[[:space:]]*DEFAULT_AUTH[[:space:]]*=[[:space:]]*"ldap"' /etc/one/oned.conf || return 0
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
