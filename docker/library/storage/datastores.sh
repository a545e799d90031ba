# shellcheck shell=bash
# The separate volume of the datastores. A file on this volume and one on the data volume have the same ID, which shows that
# they belong together. Before all images are copied from the data volume, the ID begins with "moving".

load storage/volume identity/credentials runtime/messages runtime/replicas

readonly DATASTORES=/datastores DATASTORES_MARK=.opennebula-kubernetes

# mount_datastores HOME: makes sure that all images are where OpenNebula looks for them
mount_datastores() {
  local images=$1/datastores own=$1/.opennebula-kubernetes/datastores theirs=$DATASTORES/$DATASTORES_MARK
  local first
  first=$(find "$images" -type f -print -quit 2>/dev/null) || true
  if [[ ! -d $DATASTORES ]]; then
    # If all images are still here, the move to the volume never ended.
    [[ ! -e $own || -n $first ]] ||
      stop "this front-end's images and disks are on a dedicated volume that isn't mounted. Configure storage.datastores again."
    return 0
  fi
  [[ -w $DATASTORES ]] ||
    stop "the storage.datastores volume isn't writable. Make user or group 9869 the owner of its root directory: with chown 9869:9869 on an NFS server, or with the uid and gid parameters of an EFS or Azure Files StorageClass."
  if is_first_pod; then
    [[ -z $first ]] || move_datastores "$1" "$images" "$own" "$theirs"
    begin_volume "$own" "$theirs"
  else
    remember_volume "$own" "$theirs"
  fi
}

# find_datastores_directory HOME: the directory that oned's container has as /var/lib/one/datastores
find_datastores_directory() {
  if [[ -d $DATASTORES ]]; then echo "$DATASTORES"; else echo "$1/datastores"; fi
}

# id_in FILE: nothing if there is no such file
id_in() {
  [[ ! -e $1 ]] || cat "$1"
}

# begin_volume OWN THEIRS: gives a new volume its ID. Only the first pod does, since it may have images from the time when it was
# the only one.
begin_volume() {
  local id
  id=$(id_in "$2")
  if [[ -z $id && ! -e $1 ]]; then
    id=$(random_hex 16)
    write_secret "$2" <<<"$id"
  elif [[ $id == "moving "* ]]; then
    # All images are copied, but the start ended before it wrote that.
    write_secret "$2" <<<"${id#moving }"
  fi
  remember_volume "$1" "$2"
}

# remember_volume OWN THEIRS: a new pod takes the ID of a volume that has one
remember_volume() {
  local id
  id=$(id_in "$2")
  id=${id#moving }
  if [[ -z $id ]]; then
    [[ ! -e $1 ]] ||
      stop "the storage.datastores volume doesn't contain this front-end's images. Set storage.datastores.existingClaim to the PVC that contains them, or copy them to this volume, including $DATASTORES_MARK. If the images are lost, restore a backup with restore.force: true."
    return 0
  fi
  [[ -e $1 ]] || write_secret "$1" <<<"$id"
  [[ $(id_in "$1") == "$id" ]] ||
    stop "the storage.datastores volume belongs to another front-end. Set storage.datastores.existingClaim to the PVC that contains this front-end's images."
}

# replace_datastores HOME: a restore brings its images to a new volume, in the place of one that was lost
replace_datastores() {
  local own=$1/.opennebula-kubernetes/datastores theirs=$DATASTORES/$DATASTORES_MARK
  [[ ! -d $DATASTORES || ! -s $own || -e $theirs ]] || write_secret "$theirs" <"$own"
}

# move_datastores HOME IMAGES OWN THEIRS: copies and compares the images, and keeps the former ones in the backups
move_datastores() {
  local home=$1 images=$2 own=$3 theirs=$4 kept
  [[ -e $own && $(id_in "$theirs") == "moving $(id_in "$own")" ]] || begin_move "$own" "$theirs"
  check_room "$images"
  copy_images "$images"
  kept=$home/backups/datastores-$(date -u +%Y%m%dT%H%M%SZ)
  mkdir -p "$home/backups"
  mv "$images" "$kept"
  mkdir -m 0750 "$images"
  say "images and disks are now on the storage.datastores volume. Delete ${kept/$VOLUME\/home//var/lib/one} when you no longer need it"
}

# begin_move OWN THEIRS: marks an empty volume as the target to which this pod copies its images
begin_move() {
  local own=$1 theirs=$2 found id
  id=$(id_in "$theirs")
  # A start that was killed may have left an incomplete mark beside the mark.
  found=$(find "$DATASTORES" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name "$DATASTORES_MARK*" -print -quit)
  [[ $id != "moving "* ]] || found=${found:-$theirs}
  [[ -z $found ]] ||
    stop "the storage.datastores volume already contains files (${found##*/}), and the data volume also has images. Provide an empty volume to copy the images to."
  # With earlier images, another pod gave the empty volume an ID and has kept it, so this pod takes it too.
  [[ -n $id ]] || id=$(id_in "$own")
  id=${id:-$(random_hex 16)}
  write_secret "$own" <<<"$id"
  write_secret "$theirs" <<<"moving $id"
}

check_room() {
  local need free have
  need=$(du -sk "$1" | cut -f 1)
  free=$(df --output=avail -k "$DATASTORES" | tail -n 1)
  # du can't read lost+found, and still prints the total.
  have=$((free + $(du -sk "$DATASTORES" 2>/dev/null | cut -f 1 || true)))
  ((need <= have)) ||
    stop "the storage.datastores volume has $((have / 1024)) MiB free, but images and disks need $((need / 1024)) MiB. Increase storage.datastores.size."
  say "copying $((need / 1024)) MiB of images and disks to the storage.datastores volume; if interrupted, the copy resumes at the next start"
}

# copy_images FOLDER: name by name, since the root of the volume may belong to another user. It deletes incomplete copies.
copy_images() (
  shopt -s dotglob nullglob
  cd "$1" || exit
  { rsync -aHS --delete -- * "$DATASTORES/" && sync -f "$DATASTORES"; } || {
    reject_forced_owner "$DATASTORES" storage.datastores
    stop "failed to copy images and disks to the storage.datastores volume, for the reason above. All of them are still on the data volume."
  }
  local different
  different=$(rsync -rlHcn --delete --out-format=%n -- * "$DATASTORES/") ||
    stop "failed to verify the copied images and disks, for the reason above. All of them are still on the data volume."
  [[ -z $different ]] ||
    stop "the copy of $(head -n 1 <<<"$different") on the storage.datastores volume differs from the original. Check that volume. All images and disks are still on the data volume."
)
