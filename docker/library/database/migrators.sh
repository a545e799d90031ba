# shellcheck shell=bash
# OpenNebula's migrators of the database. Their license forbids passing copies on, so a published image has none: there, the
# folders in which onedb looks are links to MIGRATORS.

load identity/package-login

readonly MIGRATORS=/run/one/migrators
readonly MIGRATORS_PACKAGE=opennebula-migration

has_migrators() {
  compgen -G '/usr/lib/one/ruby/onedb/shared/*_to_*.rb' >/dev/null
}

# own_apt FOLDER COMMAND...: without root, and with OpenNebula's repository alone, whose signature it checks
own_apt() {
  local folder=$1 sources
  mkdir -p "$folder"/{lists,archives}/partial
  sources=$(prepare_image_source "$folder") || return
  (cd "$folder" && apt-get -qq -o Debug::NoLocking=1 -o APT::Sandbox::User= -o Acquire::Retries=2 -o Acquire::http::Timeout=20 \
    -o Acquire::https::Timeout=20 -o Dir::State::Lists="$folder/lists" -o Dir::Cache="$folder" \
    -o Dir::Etc::netrc="$folder/auth.conf" -o Dir::Etc::SourceList="$sources" -o Dir::Etc::SourceParts=/dev/null "${@:2}")
}

# fetch_migrators: gets the migrators of this image's OpenNebula from its own repository; the reason of a failure is in
# $TMPDIR/apt.log
fetch_migrators() {
  local folder=$TMPDIR/migrators code=0
  ! has_migrators || return 0
  say "this image has no database migrators: downloading them from the OpenNebula repository"
  {
    own_apt "$folder" update && own_apt "$folder" download "$MIGRATORS_PACKAGE" &&
      dpkg-deb -x "$folder/$MIGRATORS_PACKAGE"_*.deb "$folder/content" && mkdir -p "$MIGRATORS" &&
      cp -r "$folder"/content/usr/lib/one/ruby/onedb/{shared,local} "$MIGRATORS/"
  } >"$TMPDIR/apt.log" 2>&1 || code=$?
  rm -rf "$folder"
  ((code == 0)) && has_migrators
}

# apt_cause LOG: the address that doesn't answer, and not only that there was one
apt_cause() {
  grep -m 1 -oE 'Failed to fetch .*' "$1" || cause "$1"
}
