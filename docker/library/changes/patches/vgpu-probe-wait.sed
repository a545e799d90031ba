# Each VM that starts or stops makes its host run all system probes again. Only a vGPU changes what they report.
/^ *uuids="\$\(get_uuids "\$VM"\)"$/a\
        [ -n "$uuids" ] || exit 0
