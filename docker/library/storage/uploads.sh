# shellcheck shell=bash
# FireEdge keeps each uploaded image for oned, which copies it, and neither deletes it.

readonly UPLOADS=/var/tmp/uploads

# make_uploads: FireEdge's container has this directory as its /var/tmp, so the link gives an upload the same path in all containers
make_uploads() {
  mkdir -p "$UPLOADS"
  ln -sfn . "$UPLOADS/uploads"
}

# remove_uploads FOLDER: removes uploads that oned has long copied, now and each hour
remove_uploads() {
  while true; do
    find "$1" -maxdepth 1 -type f -regextype posix-extended -regex '.*/[0-9a-f]{32}' -mmin +360 -delete || true
    sleep 3600
  done
}
