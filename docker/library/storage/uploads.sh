# shellcheck shell=bash
# Cleans up uploaded images, which neither FireEdge nor oned deletes.

load database/live

# On the image volume, and mounted by both containers.
readonly UPLOADS=${UPLOADS:-/var/tmp/sunstone}
# A directory on the node's disk, for uploads that are too large for that volume.
readonly NODE_UPLOADS=${NODE_UPLOADS:-/var/tmp/uploads}

# remove_uploads: deletes each upload whose images are no longer being copied, and after an hour one that no image has claimed
remove_uploads() {
  local file counts
  for file in "$UPLOADS"/* "$NODE_UPLOADS"/*; do
    [[ ${file##*/} =~ ^[0-9a-f]{32}$ && -f $file ]] || continue
    # An image is in the states INIT, LOCKED, LOCKED_USED or LOCKED_USED_PERS until its copy has ended.
    counts=$(ask_live "SELECT COUNT(*), COUNT(CASE WHEN body LIKE '%<STATE>0<%' OR body LIKE '%<STATE>4<%' OR body LIKE '%<STATE>9<%'
      OR body LIKE '%<STATE>10<%' THEN 1 END) FROM image_pool WHERE body LIKE '%/${file##*/}%'") || return
    case $counts in
    '0 0') find "$file" -mmin +60 -delete ;; # No image refers to the upload.
    *' 0') rm -f "$file" ;;                  # All of its images have been copied.
    esac
  done
}
