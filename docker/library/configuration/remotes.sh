# shellcheck shell=bash
# The user's drivers, hooks, probes and configuration files, which are added to the packaged ones or replace them.

load storage/volume

# Enrollment reads the hosts' driver directory from this file.
readonly SCRIPTS_REMOTE_DIR_FILE=/run/one/scripts-remote-dir

# find_scripts_remote_dir ONED_CONF: prints the hosts' driver directory
find_scripts_remote_dir() {
  local configured
  configured=$(sed -nE 's/^[[:space:]]*SCRIPTS_REMOTE_DIR[[:space:]]*=[[:space:]]*"?([^"#[:space:]]+).*/\1/Ip' "$1" | head -n 1)
  if [[ -n $configured ]]; then
    echo "${configured%/}"
  elif [[ $(<"$PRISTINE/remotes/VERSION") == 7.[0-4].* ]]; then
    echo /var/tmp/one
  else
    # OpenNebula 7.6 removes the setting.
    echo /var/lib/one-remotes
  fi
}

# link_scripts_remote_dir: when the front-end stores VM backups, OpenNebula calls its drivers by the path that they have on hosts
link_scripts_remote_dir() {
  local directory
  directory=$(find_scripts_remote_dir /etc/one/oned.conf)
  echo "$directory" >"$SCRIPTS_REMOTE_DIR_FILE"
  # Some drivers use this path whatever the setting is.
  ln -sfn /var/lib/one/remotes /var/tmp/one
  [[ ! $directory -ef /var/lib/one/remotes ]] || return 0
  { mkdir -p "${directory%/*}" && ln -sfT /var/lib/one/remotes "$directory"; } ||
    say "warning: can't link SCRIPTS_REMOTE_DIR $directory to the drivers, so VM backups to the front-end will fail. Use a directory below /var/tmp, or remove the setting."
}

# list_user_files SOURCE [TEST...]: skips the kubelet's internal directories, whose names start with ".."
list_user_files() {
  find -L "$1" -mindepth 1 -name '..*' -prune -o -type f "${@:2}" -printf '%P\n' | LC_ALL=C sort
}

# is_executable FILE TARGET: a replacement inherits the target's mode, and a new file is executable if it has a shebang
is_executable() {
  [[ ! -x $1 ]] || return 0
  if [[ -e $2 ]]; then [[ -x $2 ]]; else [[ $(head -c 2 "$1" | tr -d '\0') == '#!' ]]; fi
}

# copy_user_files INPUT SOURCE DIRECTORY [TEST...]: copies the files that pass the tests of find
copy_user_files() {
  local input=$1 source=$2 directory=$3 file files target mode version
  [[ -d $source ]] || return 0
  version=$(<"$PRISTINE/remotes/VERSION")
  files=$(list_user_files "$source" "${@:4}") || stop "$input: failed to list the files, for the reason above."
  while IFS= read -r file && [[ -n $file ]]; do
    target=$directory/$file mode=0640
    [[ ! -d $target ]] ||
      stop "$input: $file is a directory in OpenNebula $version. Specify a file in that directory, or another path."
    if [[ -e $target ]]; then
      say "$input: $file replaces the file from OpenNebula $version"
    else
      say "$input: $file is a new file that OpenNebula $version doesn't include"
    fi
    [[ -d ${target%/*} ]] || mkdir -p "${target%/*}" 2>/dev/null ||
      stop "$input: a parent of $file is a file in OpenNebula $version. Choose another path."
    ! is_executable "$source/$file" "$target" || mode=0750
    install -m "$mode" "$source/$file" "$target"
  done <<<"$files"
}
