# Expect: \|\| \$RBD resize .*/drivers/main\.rb
# Reject: (rm|RM\}?) +(-[a-z]+ +)*"?\$\{?SRC_PATH
# A repeat fails after the driver has resized the image or deleted the disk. The disk is now deleted after its receipt is written.
/^ *rm -f \$\{SRC_PATH\}$/d
s/\$RBD resize /[[ \\$($RBD info --format json $RBD_SRC) == *'"size":'$((SIZE * 1048576)),* ]] || &/
/^ssh_exec_and_log_stdin .*"\$MVDS_CMD"/i\
exec /usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb writeback rbd "$1" "$DS_DIR/$4/${2##*/}" "$3" "$MVDS_CMD"
