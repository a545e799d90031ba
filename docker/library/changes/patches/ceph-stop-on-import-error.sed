# The driver ignores a failed import of a backup in Ceph's native format, and then replaces the good disk with the partial one.
s/^( *)cd \$tmpdir$/\1set -e\
&/
