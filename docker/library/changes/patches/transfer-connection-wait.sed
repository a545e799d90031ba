# Each small step, such as creating a directory, opens an SSH connection. Steps without an agent share the drivers' one if they
# have no output, or if they prepare or clean up a backup, whose data takes another connection.
/^ *ssh_opts \+= ' -o ForwardAgent=yes' if opt\[:forward\]$/a\
            ssh_opts = '' if !opt[:forward] && (opt[:nostdout] && opt[:nostderr] || @options[:action_name].to_s.start_with?('prebackup', 'postbackup'))
