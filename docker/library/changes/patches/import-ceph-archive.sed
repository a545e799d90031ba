# The driver unpacks any gzip file on a host as an archive of backups.
/if file \$TMP_DST \| grep -q gzip; then$/a\
        [[ "${SRC%%:*}" == r* ]] || { rm -f $TMP_DST; echo >&2; echo "The image is refused, because it is compressed. Decompress it for a Ceph datastore." >&2; exit 1; }
