# The driver unpacks whole disks in /tmp, which would fill the Kubernetes node's disk. The front-end checks the free space of the
# image volume instead, and deletes UUID-named directories there that an interrupted restore has left.
s|^( *)tmpdir="\$\(mktemp -dt disk.*\)"$|\1tmpdir=/var/lib/one/datastores/vm-backup/#{SecureRandom.uuid}; (umask 077; mkdir -p "$tmpdir")|
