# shellcheck shell=bash
# Applies the `packageLogin` input in a pod. Its Secret has the keys "login" (USER:PASSWORD) and "repository" (the base URL).

# shellcheck source=/dev/null
. "$LIBRARY/enrolment/package-login"

readonly PACKAGE_SECRET=/etc/opennebula/package-login
readonly IMAGE_SOURCE=/etc/apt/sources.list.d/opennebula.list

# get_image_repository: prints the URL that this image's packages came from, which ends in VERSION/DISTRIBUTION/RELEASE
get_image_repository() {
  cut -d ' ' -f 3 "$IMAGE_SOURCE"
}

# prepare_image_source DIRECTORY: prints the path of the sources.list for this image's repository. If the login is for that
# repository, first writes the login and a matching sources.list to the directory.
prepare_image_source() {
  local package_login address uri source
  if [[ -e $PACKAGE_SECRET/login ]]; then
    address=$(get_image_repository) || return
  fi
  if [[ ! -e $PACKAGE_SECRET/login ]] || ! is_in_repository "$address" "$(<"$PACKAGE_SECRET/repository")"; then
    echo "$IMAGE_SOURCE"
    return
  fi
  source=$(<"$IMAGE_SOURCE")
  # shellcheck disable=SC2034 # write_apt_login reads package_login.
  package_login=$(<"$PACKAGE_SECRET/login")
  uri=$(write_apt_login "$address" "$1/auth.conf" "$1/mirrors") || return
  echo "${source/"$address"/"$uri"}" >"$1/sources.list" && echo "$1/sources.list"
}
