# shellcheck shell=bash
# Restores images to the datastores volume, or to PLACE, the home directory on the data volume.

load backup/repository backup/restored-files

images=$PLACE/datastores size=storage.size
# If the data volume still has images, the prepare role moves them all later.
[[ ! -d /datastores || -n $(find "$images" -type f -print -quit 2>/dev/null) ]] || images=/datastores size=storage.datastores.size

# find_image_snapshot: prints the image snapshot that matches the restored backup, if any
find_image_snapshot() {
  local time
  time=$(jq -r .time "$SET/manifest.json") || return
  mkdir -p "$images"
  run_repository_task find-images "$images" "$size" "$time"
}

restore_datastores() {
  [[ -z $1 ]] || run_repository_task restore-images "$images" "$1"
}
