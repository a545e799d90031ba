# The agent writes its configuration to a file that all users can read, so the host's key moves to the environment.
/^STDIN=(`cat -`|\$\(cat -\))$/a\
if [[ $STDIN =~ \\<MONITOR_KEY\\>([0-9a-f]+)\\</MONITOR_KEY\\> ]]; then\
    export ONE_MONITOR_KEY=${BASH_REMATCH[1]}\
    STDIN=${STDIN/"${BASH_REMATCH[0]}"/}\
fi
