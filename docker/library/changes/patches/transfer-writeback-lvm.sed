# Expect: /drivers/main\.rb
# Expect: grep -qw \$LV_NAME
# The drivers overwrite the image in place. fs_lvm_ssh also ignores a failed read, so a repeat empties the image.
/^ssh_exec_and_log .*"\$DUMP_CMD"/c\
/usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb writeback volume "$SRC_HOST:$DEV" "$SRC_HOST:$DST_PATH" "$3" || exit
/^multiline_exec_and_log "\$DUMP_CMD"/c\
/usr/bin/ruby /usr/local/lib/opennebula-kubernetes/drivers/main.rb writeback volume "$SRC_HOST:$DEV" "$DST_PATH" "$3" || exit
/\$LVREMOVE -f \$DEV$/i\
    volumes=\\$($SUDO $LVS --noheadings -o lv_name $VG_NAME)\
    grep -qw $LV_NAME <<<"\\$volumes" || exit 0
