# shellcheck shell=bash
# The checksums in the manifest of a backup set.

# print_checksums DIRECTORY: prints a JSON object with the SHA-256 of each file. OpenSSL uses the CPU's SHA instructions, unlike sha256sum.
print_checksums() (
  cd "$1" && find . -type f -print0 | sort -z | xargs -0r openssl dgst -sha256 -r |
    jq -Rn '[inputs | capture("^(?<value>[0-9a-f]+) [*][.]/(?<key>.*)$")] | from_entries'
)

# verify_backup_set DIRECTORY [--ignore-missing]: compares the files with the manifest's checksums
verify_backup_set() {
  local failures
  failures=$(print_checksums "$1" | jq -r --slurpfile manifest "$1/manifest.json" --arg partial "${2:-}" '
    . as $actual | $manifest[0].checksums | to_entries | map(select($partial == "" or $actual[.key]))
    | if . == [] then "manifest.json: no file was verified"
      else .[] | select($actual[.key] != .value) | "./\(.key): FAILED" + if $actual[.key] then "" else ", the file is missing" end end') || return
  if [[ -n $failures ]]; then
    echo "$failures" >&2
    return 1
  fi
}
