# shellcheck shell=bash
# FireEdge's key, which protects Sunstone's sessions and console tokens.

load identity/credentials

# write_fireedge_key HOME: keeps the key until OPENNEBULA_FIREEDGE_KEY_GENERATION changes
write_fireedge_key() {
  local key file=$1/.one/fireedge_key record=$1/.opennebula-kubernetes/fireedge-key
  local current wanted=${OPENNEBULA_FIREEDGE_KEY_GENERATION:-1} hash=
  if [[ -s $file ]]; then
    hash=$(sha256sum <"$file")
  fi
  # The record has the key's hash, because a restore can bring back an earlier key without its record.
  current="1 $hash"
  if [[ -s $record ]]; then
    current=$(<"$record")
  fi
  if [[ -n ${OPENNEBULA_FEDERATION:-} ]]; then
    key=$(derive_federation_key "$wanted")
  elif [[ -s $file && $current == "$wanted $hash" ]]; then
    return 0
  else
    key=$(generate_hex 16)
  fi
  printf %s "${key^^}" | write_secret "$file"
  mkdir -p "${record%/*}"
  hash=$(sha256sum <"$file")
  write_secret "$record" <<<"$wanted $hash"
}

# derive_federation_key GENERATION: zones redeem each other's console tokens, and oneadmin's password is the secret that they share.
# The derivation is slow, because a user could try passwords against a token.
derive_federation_key() {
  local salt=fireedge_key
  if [[ $1 != 1 ]]; then
    salt+=" $1"
  fi
  # shellcheck disable=SC2016
  read_oneadmin_password | ruby -ropenssl -e '
    print OpenSSL::KDF.scrypt($stdin.read, salt: ARGV[0], N: 2**15, r: 8, p: 1, length: 16).unpack1("H*")' "$salt"
}
