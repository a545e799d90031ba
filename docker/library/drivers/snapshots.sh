# shellcheck shell=bash
# snapshots.sh HOST VM_ID: deactivates the backup snapshots of a VM's logical volumes, before the VM leaves that host
set -euo pipefail

# Only hosts have the volume group. An undeployed VM comes from the front-end, which has no `lvs`.
ssh -a -- "$1" bash -s -- "$2" <<'SCRIPT'
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
command -v lvs >/dev/null || exit 0
sudo lvs --noheadings -o lv_full_name -S "lv_name=~^lv-one-$1-[0-9]+_one_backup && lv_active=active" | xargs -r sudo lvchange -an
SCRIPT
