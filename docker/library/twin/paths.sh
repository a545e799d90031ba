# shellcheck shell=bash
# Paths of the source's backup on a clone's volume.

load storage/volume

# shellcheck disable=SC2034
readonly BACKUP_ARCHIVE=$VOLUME/home/twin/backup.tar.gz ROWS=$VOLUME/home/twin/rows
