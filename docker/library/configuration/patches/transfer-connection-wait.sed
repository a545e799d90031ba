# Files: tm/lib/tm_action.rb
# Each small step, such as creating a directory, opens an SSH connection. Steps without output and without an agent share the drivers' one.
/^ *ssh_opts \+= ' -o ForwardAgent=yes' if opt\[:forward\]$/a\
            ssh_opts = '' if opt[:nostdout] && opt[:nostderr] && !opt[:forward]
