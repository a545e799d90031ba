# These drivers put a host's output into a script, an arithmetic expression or their own reply. Each keeps only the expected form.
s/^(mv\.enable_local_monitoring\(dst, )rc\.stdout\) unless .*/\1rc.stdout.strip) if rc.stdout.b.match?(\/\\A\\w+\\n?\\z\/)/
/^MONITOR=\$\(ssh_monitor_and_log /a\
[[ $MONITOR =~ ^[[:alnum:]_]*$ ]] || MONITOR=
/^DEV=.*readlink/a\
[[ $DEV =~ ^[[:alnum:]/_-]*$ ]] || { error_message "The host's disk leads to an unexpected device. Inspect the host."; exit 1; }
s/^( *if \[ \$\? -ne 0 \] \|\| )\[ -z "\$\{LVSIZE_OLD\}" \]/\1[[ ! $LVSIZE_OLD =~ ^[0-9]+$ ]]/
/^INFO_STATUS=\$\?$/a\
[ "$INFO_STATUS" != 0 ] || INFO=$(grep -xE '<(MD5|SIZE|FORMAT)><!\\[CDATA\\[\\w*\\]\\]></(MD5|SIZE|FORMAT)>' <<<"$INFO")
