# The script sleeps after libvirt has removed the domain, which delays each power-off, undeployment and termination.
/^sleep 4$/c\
exit 0
