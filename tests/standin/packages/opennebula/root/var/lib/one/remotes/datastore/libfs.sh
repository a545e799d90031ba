# shellcheck shell=bash
# Stand-in for the functions that datastore drivers share. The image appends to this file.
: <<'LINES'
curl -LIk --max-time 60 "${SRC}"
LINES
