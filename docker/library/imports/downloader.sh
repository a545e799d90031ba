# shellcheck shell=bash
# Replaces steps of OpenNebula's downloader.sh, through which every datastore driver reads an image. $1 is the source.

readonly IMPORTS=/usr/local/lib/opennebula-kubernetes/imports IMPORT_SOURCE=$1

# The drivers put the first line of stderr only into oned's log, which the image's owner can't read.
echo >&2

download_url() {
  /usr/bin/ruby --disable=gems "$IMPORTS/download.rb" "$IMPORT_SOURCE" --retry 3 ${LIMIT_RATE:+--limit-rate "$LIMIT_RATE"}
}

# decompress COMMAND DESTINATION: "-" is stdout
decompress() {
  if [[ $2 == - ]]; then
    read_disk "$1"
  elif ! read_disk "$1" >"$2"; then
    rm -f "$2"
    return 1
  fi
}

# read_disk COMMAND: a backup passes as it is, because it may be one of a chain of files
read_disk() (
  set -o pipefail
  case $IMPORT_SOURCE:$1 in
  restic*://* | rsync*://*) $1 ;;
  *:cat) /usr/bin/ruby --disable=gems "$IMPORTS/filter.rb" ;;
  *) $1 | /usr/bin/ruby --disable=gems "$IMPORTS/filter.rb" ;;
  esac
)

# No driver accepts a directory as an image, and an archive's files wouldn't be checked.
unarchive() { :; }
