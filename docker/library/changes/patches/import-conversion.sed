# The driver probes the format again after a conversion to raw, when the first bytes are the user's data.
/mv \$DST\.tmp \$DST$/a\
            $QEMU_IMG info $DST | grep -x "file format: $DRIVER" >/dev/null || { rm -f $DST; echo >&2; echo "The image is refused, because it contains another disk image." >&2; exit 1; }
