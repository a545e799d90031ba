#!/bin/bash
# Stand-in for the drivers' downloader: it has the lines that the image patches, and runs none of them.
: <<'LINES'
TO="$2"
command="curl $curl_args"
decompress "$decompressor" "$TO" 2>/dev/null
LINES
