# A full backup would fail on the snapshot that a failed one has left.
s/"(sudo lvcreate -s -n #\{snapshot\} #\{qual\()/"sudo lvremove -y #{qual(snapshot)} || true; \1/
