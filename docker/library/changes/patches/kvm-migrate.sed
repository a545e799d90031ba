# After any error, the driver destroys the domain and its directory on the target, even if the VM or some of its disks have moved there.
/^def cleanup_host\(/a\
    used = `#{virsh} domblklist #{@deploy_id}`.squeeze('/') # repeat-guard\
    raise "#{error} The target is kept, because the VM may be using it." if !$?.success? || (ARGV[1] == ARGV[2] && used.include?("#{@dst_vm_dir}/"))
/^ *for CLEAN_OP in /i\
    virsh --connect "$QEMU_PROTOCOL://$3/system" domblklist "$1" >/dev/null || exit # repeat-guard
