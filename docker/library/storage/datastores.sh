# shellcheck shell=bash
# Manages the dedicated datastores volume. Marker files with the same ID pair it with the data volume. The ID is prefixed with "moving"
# until all images are copied.

load storage/volume identity/credentials runtime/messages runtime/replicas

readonly DATASTORES=/datastores DATASTORES_MARK=.opennebula-kubernetes

# mount_datastores HOME: verifies the volume, and moves any images onto it
mount_datastores() {
  local images=$1/datastores data_marker=$1/.opennebula-kubernetes/datastores datastores_marker=$DATASTORES/$DATASTORES_MARK
  local first_image
  first_image=$(find "$images" -type f -print -quit 2>/dev/null) || true
  if [[ ! -d $DATASTORES ]]; then
    # Images on the data volume mean that the move never finished.
    if [[ -e $data_marker && -z $first_image ]]; then
      stop "this front-end's images and disks are on a dedicated volume that isn't mounted. Configure storage.datastores again."
    fi
    return 0
  fi
  [[ -w $DATASTORES ]] ||
    stop "the storage.datastores volume isn't writable. Make user or group 9869 the owner of its root directory: with chown 9869:9869 on an NFS server, or with the uid and gid parameters of an EFS or Azure Files StorageClass."
  if is_first_pod; then
    if [[ -n $first_image ]]; then
      move_datastores "$1" "$images" "$data_marker" "$datastores_marker"
    fi
    initialize_volume "$data_marker" "$datastores_marker"
  else
    pair_volume "$data_marker" "$datastores_marker"
  fi
}

# find_datastores_directory HOME: prints the directory that oned mounts at /var/lib/one/datastores
find_datastores_directory() {
  if [[ -d $DATASTORES ]]; then
    echo "$DATASTORES"
  else
    echo "$1/datastores"
  fi
}

read_volume_id() {
  if [[ -e $1 ]]; then
    cat "$1"
  fi
}

# initialize_volume DATA_MARKER DATASTORES_MARKER: assigns the ID. Only the first pod does, because it may have images from before a
# scale-up.
initialize_volume() {
  local data_marker=$1 datastores_marker=$2 id
  id=$(read_volume_id "$datastores_marker")
  if [[ -z $id && ! -e $data_marker ]]; then
    id=$(generate_hex 16)
    write_secret "$datastores_marker" <<<"$id"
  elif [[ $id == "moving "* ]]; then
    # The previous start copied all images, but was interrupted before updating the marker.
    write_secret "$datastores_marker" <<<"${id#moving }"
  fi
  pair_volume "$data_marker" "$datastores_marker"
}

# pair_volume DATA_MARKER DATASTORES_MARKER: verifies the ID, which a new pod adopts
pair_volume() {
  local data_marker=$1 datastores_marker=$2 id
  id=$(read_volume_id "$datastores_marker")
  id=${id#moving }
  if [[ -z $id ]]; then
    if [[ -e $data_marker ]]; then
      stop "the storage.datastores volume doesn't contain this front-end's images. Set storage.datastores.existingClaim to the PVC that contains them, or copy them to this volume, including $DATASTORES_MARK. If the images are lost, restore a backup with restore.force: true."
    fi
    return 0
  fi
  if [[ ! -e $data_marker ]]; then
    write_secret "$data_marker" <<<"$id"
  fi
  [[ $(read_volume_id "$data_marker") == "$id" ]] ||
    stop "the storage.datastores volume belongs to another front-end. Set storage.datastores.existingClaim to the PVC that contains this front-end's images."
}

# replace_datastores HOME: lets a restore adopt a new volume in place of a lost one
replace_datastores() {
  local data_marker=$1/.opennebula-kubernetes/datastores datastores_marker=$DATASTORES/$DATASTORES_MARK
  [[ -d $DATASTORES ]] || return 0
  if [[ -s $data_marker && ! -e $datastores_marker ]]; then
    write_secret "$datastores_marker" <"$data_marker"
  fi
}

# move_datastores HOME IMAGES DATA_MARKER DATASTORES_MARKER: keeps the originals in `backups`
move_datastores() {
  local home=$1 images=$2 data_marker=$3 datastores_marker=$4 archive
  if ! has_move_started "$data_marker" "$datastores_marker"; then
    start_move "$data_marker" "$datastores_marker"
  fi
  check_free_space "$images"
  copy_images "$images"
  archive=$home/backups/datastores-$(date -u +%Y%m%dT%H%M%SZ)
  mkdir -p "$home/backups"
  mv "$images" "$archive"
  mkdir -m 0750 "$images"
  say "images and disks are now on the storage.datastores volume. Delete ${archive/$VOLUME\/home//var/lib/one} when you no longer need it"
}

# has_move_started DATA_MARKER DATASTORES_MARKER: true if the datastores volume is marked as the target for this data volume
has_move_started() {
  local data_marker=$1 datastores_marker=$2
  [[ -e $data_marker ]] || return 1
  [[ $(read_volume_id "$datastores_marker") == "moving $(read_volume_id "$data_marker")" ]]
}

# start_move DATA_MARKER DATASTORES_MARKER: marks an empty volume as the target
start_move() {
  local data_marker=$1 datastores_marker=$2 found id
  id=$(read_volume_id "$datastores_marker")
  # An interrupted start may have left a temporary marker file.
  found=$(find "$DATASTORES" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name "$DATASTORES_MARK*" -print -quit)
  if [[ $id == "moving "* ]]; then
    found=${found:-$datastores_marker}
  fi
  if [[ -n $found ]]; then
    stop "the storage.datastores volume already contains files (${found##*/}), and the data volume also has images. Provide an empty volume to copy the images to."
  fi
  # A volume that has an ID keeps it, because other replicas may have recorded it.
  if [[ -z $id ]]; then
    id=$(read_volume_id "$data_marker")
  fi
  id=${id:-$(generate_hex 16)}
  write_secret "$data_marker" <<<"$id"
  write_secret "$datastores_marker" <<<"moving $id"
}

check_free_space() {
  local need free have
  need=$(du -sk "$1" | cut -f 1)
  free=$(df --output=avail -k "$DATASTORES" | tail -n 1)
  # du can't read lost+found, and still prints the total.
  have=$((free + $(du -sk "$DATASTORES" 2>/dev/null | cut -f 1 || true)))
  ((need <= have)) ||
    stop "the storage.datastores volume has $((have / 1024)) MiB free, but images and disks need $((need / 1024)) MiB. Increase storage.datastores.size."
  say "copying $((need / 1024)) MiB of images and disks to the storage.datastores volume; if interrupted, the copy resumes at the next start"
}

# copy_images DIRECTORY: copies the entries, because another user may own the volume's root. Deletes partial copies.
copy_images() (
  shopt -s dotglob nullglob
  cd "$1" || exit
  if ! { rsync -aHS --delete -- * "$DATASTORES/" && sync -f "$DATASTORES"; }; then
    reject_forced_owner "$DATASTORES" storage.datastores
    stop "failed to copy images and disks to the storage.datastores volume, for the reason above. All of them are still on the data volume."
  fi
  local different
  different=$(rsync -rlHcn --delete --out-format=%n -- * "$DATASTORES/") ||
    stop "failed to verify the copied images and disks, for the reason above. All of them are still on the data volume."
  if [[ -n $different ]]; then
    stop "the copy of $(head -n 1 <<<"$different") on the storage.datastores volume differs from the original. Check that volume. All images and disks are still on the data volume."
  fi
)
