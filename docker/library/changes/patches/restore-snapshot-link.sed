# A disk that is a symlink to its latest snapshot must stay one, or later snapshots fail.
s/^( *)mv #\{path\} (#\{rdir\}\/disk\.#\{id\})$/\1if [ -L \2 ]; then mkdir \2.snap \&\& mv #{path} \2.snap\/0 \&\& ln -sfn disk.#{id}.snap\/0 \2; else mv #{path} \2; fi/
