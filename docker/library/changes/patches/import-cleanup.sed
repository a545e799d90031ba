# A failed import leaves its partial file on the bridge, and a failed conversion leaves two files in the datastore.
/^ *COPY_COMMAND=/a\
trap '(($? == 0)) || ${DST_HOST:+$SSH "$DST_HOST"} rm -f $TMP_DST ${DST:+"$DST" "$DST.tmp"}' EXIT
