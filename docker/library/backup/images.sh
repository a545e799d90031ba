# shellcheck shell=bash
# Restores images to the datastores volume, or to PLACE, the home directory on the data volume.

load backup/repository backup/restored-files

images=$PLACE/datastores size=storage.size
# If the data volume still has images, the prepare role moves them all later.
if [[ -d /datastores && -z $(find "$images" -type f -print -quit 2>/dev/null) ]]; then
  images=/datastores size=storage.datastores.size
fi

# find_image_snapshot: prints the image snapshot that matches the restored backup, if any
find_image_snapshot() {
  local time
  time=$(jq -r .time "$SET/manifest.json") || return
  mkdir -p "$images"
  run_repository_task find-images "$images" "$size" "$time"
}

restore_datastores() {
  if [[ -n $1 ]]; then
    run_repository_task restore-images "$images" "$1"
  fi
}
