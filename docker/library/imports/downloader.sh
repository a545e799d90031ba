# shellcheck shell=bash
# Replaces steps of OpenNebula's downloader.sh, through which every datastore driver reads an image. $1 is the source.

readonly IMPORTS=/usr/local/lib/opennebula-kubernetes/imports IMPORT_SOURCE=$1

# The drivers put the first line of stderr only into oned's log, which the image's owner can't read.
echo >&2
trap '(($? == 0)) || [[ ${TO:--} == - || ! -f $TO ]] || rm -f "$TO"' EXIT

download_url() {
  /usr/bin/ruby --disable=gems "$IMPORTS/download.rb" "$IMPORT_SOURCE" ${LIMIT_RATE:+--limit-rate "$LIMIT_RATE"}
}

# OpenNebula detects the compression with another request, and takes its failure for "not compressed". read_disk does that instead.
get_type() { echo application/octet-stream; }

# decompress COMMAND DESTINATION: "-" is stdout
decompress() {
  if [[ $2 == - ]]; then
    read_disk
  else
    read_disk >"$2"
  fi
}

# read_disk: takes the first bytes from the stream, and passes them on as escape sequences
read_disk() (
  set -o pipefail
  start=$(dd bs=1 count=6 status=none | od -An -tx1 | sed 's/ /\\x/g')
  case ${NO_DECOMPRESS:-no}:$start in
  no:'\x1f\x8b'*) decompressor=gunzip ;;
  no:'\x42\x5a\x68'*) decompressor=bunzip2 ;;
  no:'\xfd\x37\x7a\x58\x5a\x00') decompressor=unxz ;;
  *)
    check_disk "$start"
    return
    ;;
  esac
  { printf %b "$start" && exec cat; } | "$decompressor" -c | check_disk ''
)

# check_disk START: a backup passes as it is, because it may be one of a chain of files
check_disk() {
  case $IMPORT_SOURCE in
  restic*://* | rsync*://*) printf %b "$1" && cat ;;
  *) /usr/bin/ruby --disable=gems "$IMPORTS/filter.rb" "$1" ;;
  esac
}

# No driver accepts a directory as an image, so filter.rb refuses an archive.
unarchive() { :; }
