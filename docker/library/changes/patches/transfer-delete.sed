# Deleting an RBD image or a logical volume a second time fails, so an interrupted termination can't be retried.
s/^ *\$RBD \$RM_CMD \$RBD_SRC$/& || { images=\\$($RBD ls ${RBD_SRC%\/*}) \&\& ! grep -qxF ${RBD_SRC##*\/} <<<"\\$images"; } # repeat-guard/
# For a disk that is already deleted, fs_lvm_ssh deletes the VM's thin pool, including persistent disks that aren't saved yet.
/^DEV=.*readlink/a\
if [[ $DEV == /dev/vg-one-* ]]; then # repeat-guard\
    volumes=$($SSH "$DST_HOST_LVM" "$SUDO $LVS --noheadings -o lv_name ${DEV%/*}") || exit\
    grep -qw "${DEV##*/}" <<<"$volumes" || DEV=\
fi\
if [[ -z $DEV && ${DST_PATH##*/} == disk.* ]]; then\
    exec $SSH "$DST_HOST" "[[ \\$(readlink $DST_PATH) != /dev/* || -n '${volumes+listed}' ]] && rm -rf $DST_PATH"\
fi
