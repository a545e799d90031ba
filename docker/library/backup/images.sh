# shellcheck shell=bash
# Restores images, into the volume of the datastores or into PLACE, the home on the data volume.

load backup/repository backup/restored-files

images=$PLACE/datastores size=storage.size
# If images are still on the data volume, the role prepare moves all of them.
[[ ! -d /datastores || -n $(find "$images" -type f -print -quit 2>/dev/null) ]] || images=/datastores size=storage.datastores.size

# find_datastores: the backup of images that belongs to the restored one, if there is one
find_datastores() {
  local time
  time=$(jq -r .time "$SET/manifest.json") || return
  mkdir -p "$images"
  repository find-images "$images" "$size" "$time"
}

# restore_datastores SNAPSHOT
restore_datastores() {
  [[ -z $1 ]] || repository restore-images "$images" "$1"
}
