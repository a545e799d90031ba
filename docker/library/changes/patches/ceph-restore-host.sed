# The driver always uploads through the first host in BRIDGE_LIST, so no disk could be restored while that host is down.
s/ceph_ds\.pick_bridge,$/[ARGV[0].split(':').first, *ceph_ds.bridge_list].find { |host| system('timeout', '20', 'ssh', '-n', host, 'true') } || &/
