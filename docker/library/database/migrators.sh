# shellcheck shell=bash
# Downloads OpenNebula's database migrators. Their license forbids redistribution, so a published image has only symlinks to MIGRATORS.

load identity/package-login

readonly MIGRATORS=/run/one/migrators
readonly MIGRATORS_PACKAGE=opennebula-migration

has_migrators() {
  compgen -G '/usr/lib/one/ruby/onedb/shared/*_to_*.rb' >/dev/null
}

# run_unprivileged_apt DIRECTORY COMMAND...: uses only OpenNebula's repository, and verifies its signature
run_unprivileged_apt() {
  local directory=$1 sources
  mkdir -p "$directory"/{lists,archives}/partial
  sources=$(prepare_image_source "$directory") || return
  (cd "$directory" && apt-get -qq -o Debug::NoLocking=1 -o APT::Sandbox::User= -o Acquire::Retries=2 -o Acquire::http::Timeout=20 \
    -o Acquire::https::Timeout=20 -o Dir::State::Lists="$directory/lists" -o Dir::Cache="$directory" \
    -o Dir::Etc::netrc="$directory/auth.conf" -o Dir::Etc::SourceList="$sources" -o Dir::Etc::SourceParts=/dev/null "${@:2}")
}

# fetch_migrators: logs errors to $TMPDIR/apt.log
fetch_migrators() {
  local directory=$TMPDIR/migrators code=0
  if has_migrators; then
    return 0
  fi
  say "this image has no database migrators: downloading them from the OpenNebula repository"
  {
    run_unprivileged_apt "$directory" update && run_unprivileged_apt "$directory" download "$MIGRATORS_PACKAGE" &&
      dpkg-deb -x "$directory/$MIGRATORS_PACKAGE"_*.deb "$directory/content" && mkdir -p "$MIGRATORS" &&
      cp -r "$directory"/content/usr/lib/one/ruby/onedb/{shared,local} "$MIGRATORS/"
  } >"$TMPDIR/apt.log" 2>&1 || code=$?
  rm -rf "$directory"
  ((code == 0)) && has_migrators
}

# get_apt_cause LOG: prefers the line with the failed URL
get_apt_cause() {
  grep -m 1 -oE 'Failed to fetch .*' "$1" || cause "$1"
}
