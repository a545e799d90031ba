# shellcheck shell=bash
# The volumes of single datastores, from the input `pod.volumes`. oned mounts each over the datastore's directory, and `prepare` has
# it in DATASTORE_VOLUMES as ID, or ID.ro if it is read-only. The covered directory has the link .volume, whose target is the name of
# a marker file on the volume. The target has the suffix .ro if the volume was read-only at the last start.

load identity/credentials runtime/replicas

readonly DATASTORE_VOLUMES=${DATASTORE_VOLUMES:-/datastore-volumes}
# Lists a datastore's files as "SIZE PATH". Drivers keep temporary state in names that start with a dot.
readonly LIST_FILES="find . -ignore_readdir_race -name lost+found -prune -o -type f \( ! -path '*/.*' -o -name '.volume-*' \) -printf '%s %P\n'"

datastore_volumes=()
for each in "$DATASTORE_VOLUMES"/*; do
  [[ -d $each ]] || continue
  datastore_volumes+=("${each##*/}")
done

# list_missing_files VOLUME: reads LIST_FILES output from stdin, and prints the files that are missing or truncated on the volume
list_missing_files() {
  local present
  present=$(cd "$1" && eval "$LIST_FILES")
  LC_ALL=C awk '{ name = substr($0, length($1) + 2) } FILENAME == ARGV[1] { size[name] = $1; next }
    !(name in size) || size[name] < $1 + 0 { print name }' <(echo "$present") -
}

# reject_missing_files ID FILES
reject_missing_files() {
  if [[ -n $2 ]]; then
    stop "pod.volumes: the volume of datastore $1 lacks $(wc -l <<<"$2") of the datastore's files, such as ${2%%$'\n'*}, and would hide them. Copy all of /var/lib/one/datastores/$1 to the volume first, with rsync -a."
  fi
}

require_writable_volume() {
  [[ $1 == *.ro || -w $DATASTORE_VOLUMES/$1 ]] ||
    stop "pod.volumes: the volume of datastore $1 isn't writable. Give user or group 9869 write access to its directory, on the server or through the StorageClass."
}

# is_volume_mounted ID
is_volume_mounted() {
  [[ -d $DATASTORE_VOLUMES/$1 || -d $DATASTORE_VOLUMES/$1.ro ]]
}

# attach_datastore_volumes DATASTORES: verifies that each volume is the one of the last start, and that none is missing
attach_datastore_volumes() {
  local name record id
  for name in "${datastore_volumes[@]}"; do attach_datastore_volume "$1/${name%.ro}" "$name"; done
  for record in "$1"/*/.volume; do
    [[ -L $record ]] || continue
    id=${record%/.volume}
    id=${id##*/}
    if is_volume_mounted "$id"; then
      continue
    fi
    [[ $(readlink "$record") == *.ro ]] ||
      stop "pod.volumes: the images of datastore $id are on a volume that isn't mounted. Add it again. To retire it, deploy it with readOnly first."
    rm -f "$record"
  done
}

# attach_datastore_volume COVERED NAME
attach_datastore_volume() {
  local covered=$1 id=${2%.ro} volume=$DATASTORE_VOLUMES/$2 marker missing
  local suffix=${2#"$id"}
  require_writable_volume "$2"
  mkdir -p "$covered"
  if marker=$(readlink "$covered/.volume"); then
    marker=${marker%.ro}
    [[ -e $volume/$marker ]] ||
      stop "pod.volumes: the volume of datastore $id isn't the one with its images. Mount that one, or copy all of its files to this one, including $marker."
    if [[ $suffix != .ro ]]; then
      copy_late_files "$covered" "$volume"
    fi
  else
    missing=$(cd "$covered" && eval "$LIST_FILES" | list_missing_files "$volume")
    reject_missing_files "$id" "$missing"
    if [[ $suffix == .ro ]]; then
      return 0
    fi
    marker=.volume-$(generate_hex 8)
    : >"$volume/$marker"
    ln -sfn "$marker" "$covered/.volume"
  fi
  # The record's time must stay that of the first mount until the first pod has copied the late files.
  if is_first_pod || [[ $(readlink "$covered/.volume") != "$marker$suffix" ]]; then
    ln -sfn "$marker$suffix" "$covered/.volume"
  fi
}

# copy_late_files COVERED VOLUME: during a rollout, the leader writes to the covered directory until it restarts. The first pod is last.
copy_late_files() {
  has_replicas || return 0
  is_first_pod || return 0
  (cd "$1" && find . -type f -cnewer .volume -print0) | rsync -lS --ignore-existing --from0 --files-from=- "$1/" "$2/" ||
    stop "pod.volumes: failed to copy the newest files of datastore ${1##*/} to its volume, for the reason above."
}

# replace_datastore_volumes DATASTORES: lets a restore adopt new volumes in place of lost ones
replace_datastore_volumes() {
  local name marker
  for name in "${datastore_volumes[@]}"; do
    if marker=$(readlink "$1/$name/.volume"); then
      : >"$DATASTORE_VOLUMES/$name/${marker%.ro}"
    fi
  done
}
