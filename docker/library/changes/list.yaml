# Every change that the image makes to OpenNebula, in the order in which the build applies them. README.md explains the fields.

# The drivers' pipeline
- name: driver-loader
  kind: guard
  by: patch
  targets: [/usr/lib/one/ruby/OpenNebulaDriver.rb]
  reason: The drivers run none of the changes by `module`.
  proof: A member's VM with a privileged attribute doesn't start.
- name: driver-tracking
  kind: data safety
  by: module
  code: operations/driver.rb
  targets: [/usr/lib/one/ruby/ActionManager.rb]
  needs: ["@action_queue", "@action_running", "@threads_mutex"]
  reason: oned neither waits for its drivers nor stops them when it loses the leadership. A burst of VMs can deadlock it.
- name: vm-admission
  kind: guard
  by: module
  code: admission/driver.rb
  targets: ["/usr/lib/one/mads/one_{tm,vmm_exec}.rb"]
  reason: A VM's owner can reach the host and other users' data, and consoles are open to the network.
  proof: A member's VM with a privileged attribute doesn't start.
- name: vm-confinement
  kind: guard
  by: module
  code: confinement/driver.rb
  targets: [/usr/lib/one/mads/one_tm.rb]
  needs: [def do_transfer_action]
  reason: A compromised host gets oneadmin's SSH key, and its replies are trusted.
  proof: A VM doesn't start if its host returns an invalid name.
- name: import-request
  kind: guard
  by: module
  code: imports/driver.rb
  targets: ["/usr/lib/one/mads/one_{datastore,market}.rb"]
  reason: An image's attributes reach a shell, and its source can be any file or backup.
  proof: A path with special characters isn't imported.
- name: backup-seal
  kind: guard
  by: module
  code: imports/driver.rb
  targets: [/usr/lib/one/mads/one_datastore.rb]
  reason: Any user can obtain a restic datastore's password and S3 key.
  proof: A new datastore's password is sealed.
- name: context-wait
  kind: speed
  by: module
  code: drivers/deployment.rb
  targets: [/usr/lib/one/mads/one_vmm_exec.rb]
  needs: [class VmmAction, def execute_steps]
  reason: A host prepares a starting VM's network only after the front-end has built the context disk.
- name: login-limit
  kind: guard
  by: module
  code: login/limit.rb
  targets: [/usr/lib/one/mads/one_auth_mad.rb]
  reason: Logins that wait for a directory server, or that have an empty password, hold oned's connections.
  proof: A login without a password is answered at once.
- name: scheduler
  kind: speed
  by: module
  code: scheduler
  targets: [/usr/lib/one/mads/one_sched.rb]
  upstream: https://github.com/OpenNebula/one/issues/7639
  reason: A new VM waits for oned's scheduling window, and one slow disk copy stops all placement.
- name: onedrs-clusters
  kind: guard
  by: module
  code: operations/driver.rb
  targets: [/usr/lib/one/mads/one_sched.rb]
  reason: Any user can make oned migrate other users' VMs. With the change, only clusters with `ONE_DRS` are optimized.
  proof: A cluster without `ONE_DRS` isn't optimized.

# Disk imports
- name: import-download
  kind: guard
  by: patch
  targets: [datastore/downloader.sh]
  reason: An imported image can refer to another user's data, and its URL can lead to any address.
  proof: A disk with a backing file isn't imported.
- name: import-size
  kind: guard
  by: patch
  targets: [datastore/libfs.sh]
  reason: The request for a download's size can reach any address.
  proof: A redirect to the loopback isn't followed.
- name: import-conversion
  kind: guard
  by: patch
  targets: [datastore/fs/cp]
  reason: A disk inside a converted image escapes the checks of imports.
  proof: A disk that contains another isn't converted.
- name: import-local-file
  kind: guard
  by: patch
  targets: [datastore/fs/cp]
  releases: ">= 7.6"
  reason: A local file that needs a conversion escapes the checks of imports.
  proof: A disk with a data file isn't converted.
- name: import-ceph-archive
  kind: guard
  by: patch
  targets: [datastore/ceph/cp]
  reason: An archive for Ceph escapes the checks of imports.
  proof: An archive isn't unpacked.
- name: import-arrays
  kind: guard
  by: patch
  targets: ["datastore/{netapp,purefa}/{clone,cp,mkfs,stat}"]
  releases: ">= 7.6"
  reason: The NetApp and Pure Storage drivers create images without our checks. The patch refuses new images there.
  proof: The drivers refuse a request.
- name: import-cleanup
  kind: fix
  by: patch
  targets: [datastore/fs/cp < 7.6, datastore/ceph/cp]
  reason: A failed import leaves its partial files.

# What hosts return
- name: host-backup
  kind: guard
  by: patch
  targets: [datastore/restic/backup]
  reason: A host that writes a backup can change other backups.
  proof: A backup with a stray file is refused.
- name: host-backup-description
  kind: guard
  by: patch
  targets: [tm/lib/backup.rb]
  reason: A host can put another VM definition into a backup.
  proof: A backup with another definition is refused.
- name: host-snapshots
  kind: guard
  by: patch
  targets: [datastore/restic/restic.rb]
  reason: The paths and disks in a backup are trusted.
  proof: A backup with a stray file isn't read.
- name: host-bridge-image
  kind: guard
  by: patch
  targets: [datastore/fs/clone]
  releases: ">= 7.4"
  reason: The front-end converts an unchecked image from a bridge host.
  proof: A disk with a backing file isn't cloned.
- name: host-cache
  kind: guard
  by: patch
  targets: [tm/local/clone]
  releases: ">= 7.0.1"
  reason: With the image cache, a host names the file that the front-end sends.
  proof: With the cache, the driver contacts no host.
- name: host-forward-lvm
  kind: guard
  by: patch
  targets: [datastore/lvm.rb]
  releases: ">= 7.2, < 7.6"
  reason: A shared SSH connection forwards the login of another action.
  proof: The connection isn't shared.
- name: host-reply
  kind: guard
  by: patch
  targets:
    [
      tm/local/mv,
      tm/ssh/mv,
      tm/fs_lvm/delete,
      tm/fs_lvm_ssh/delete,
      tm/fs_lvm/resize,
      tm/fs_lvm_ssh/resize,
      datastore/fs/export,
      datastore/ceph/export,
      datastore/lvm/export >= 7.4,
    ]
  reason: A host's output becomes part of a script.
  proof: A host's additional element doesn't reach oned.
- name: host-saved-disk
  kind: guard
  by: patch
  targets: [tm/local/cpds, tm/ssh/cpds, tm/fs_lvm_ssh/cpds]
  reason: A host's archive is unpacked in the image datastore, unchecked.
  proof: A disk with a backing file isn't saved.

# VM backups
- name: backup-unseal
  kind: fix
  by: patch
  targets: [datastore/restic/restic.rb]
  reason: The restic driver can't read the secrets that `backup-seal` protects.
- name: backup-raw-file
  kind: guard
  by: patch
  targets: [tm/lib/backup_qcow2.rb < 7.4, tm/lib/backup_kvm.rb >= 7.4]
  reason: The backup of a raw disk can contain other files of the host.
  proof: The backup has the disk's own bytes.
- name: backup-raw-volume
  kind: guard
  by: patch
  targets: [tm/lib/ceph.rb, tm/lib/lvm.rb]
  reason: The backup of a Ceph or LVM volume can contain other files of the host.
  proof: The backup has the volume's own bytes.
- name: quote-vm-description
  kind: guard
  by: patch
  targets: [tm/lib/datastore.rb]
  reason: A VM's attributes reach a shell during a restore.
  proof: A quote stays text.
- name: mask-backup-passwords
  kind: guard
  by: patch
  targets: [tm/lib/tm_action.rb]
  reason: A failed command writes the backup password to oned's log.
  proof: A failed command's password isn't printed.
- name: restore-as-owner
  kind: fix
  by: patch
  targets: [tm/lib/backup.rb]
  reason: An owner can't restore a VM that has restricted attributes.
- name: restore-job-repository
  kind: fix
  by: patch
  targets: [datastore/restic/restic.rb]
  reason: An owner can't restore the backup of a job.
- name: restore-pipefail
  kind: data safety
  by: patch
  targets: [tm/*/restore]
  upstream: https://github.com/OpenNebula/one/issues/7187
  reason: An unreadable backup replaces a good disk with an empty one, and the restore succeeds.
- name: restore-raw-format
  kind: data safety
  by: patch
  targets: [tm/local/restore, tm/ssh/restore, tm/shared/restore, tm/qcow2/restore]
  reason: A raw disk is restored as qcow2, while the VM still declares it as raw.
- name: restore-snapshot-link
  kind: fix
  by: patch
  targets: [tm/local/restore, tm/ssh/restore]
  reason: Disk snapshots fail after an in-place restore on local storage.
- name: ceph-keep-base
  kind: data safety
  by: patch
  targets: [tm/lib/ceph.rb]
  releases: "< 7.4.1"
  upstream: https://github.com/OpenNebula/one/issues/7937
  reason: After a failed upload, every later increment fails. With the patch, a disk keeps two snapshots.
- name: ceph-stop-on-export-error
  kind: data safety
  by: patch
  targets: [tm/lib/backup_rbd.rb]
  releases: ">= 7.0.1"
  reason: A failed export is stored as a successful backup.
- name: ceph-stop-on-import-error
  kind: data safety
  by: patch
  targets: [tm/ceph/restore]
  reason: A partial import replaces the good disk.
- name: ceph-restore-host
  kind: fix
  by: patch
  targets: [tm/ceph/restore]
  reason: No disk can be restored while the first host in `BRIDGE_LIST` is down.
- name: ceph-restore-directory
  kind: fix
  by: patch
  targets: [tm/ceph/restore]
  reason: Whole disks are unpacked in `/tmp`, which fills the Kubernetes node's disk.
- name: lvm-clear-volume
  kind: guard
  by: patch
  targets: [tm/fs_lvm_ssh/clone, tm/fs_lvm_ssh/mv]
  releases: "< 7.6"
  reason: A new or moved thick volume keeps another VM's data wherever the disk has zeros.
  proof: A copy writes the disk's zeros too.
- name: lvm-close-snapshots
  kind: data safety
  by: patch
  targets: [tm/fs_lvm_ssh/premigrate, tm/fs_lvm_ssh/mv]
  reason: After a failed backup, a migration destroys the thin pool.
- name: lvm-replace-snapshot
  kind: fix
  by: patch
  targets: [tm/lib/lvm.rb]
  releases: "< 7.6"
  reason: After a failed backup, later full backups fail.
- name: lvm-stop-on-error
  kind: data safety
  by: patch
  targets: [tm/lib/lvm.rb]
  reason: A failed conversion is written over the logical volume.
- name: lvm-write-zeros
  kind: data safety
  by: patch
  targets: [tm/lib/lvm.rb]
  reason: A restored volume keeps newer data wherever the backup has zeros.

# Transfers and migrations
- name: transfer-move
  kind: data safety
  by: patch
  targets:
    [
      tm/local/mv,
      tm/ssh/mv,
      tm/ceph/mv,
      tm/shared/mv,
      tm/qcow2/mv,
      tm/fs_lvm/mv,
      tm/lvm/mv >= 7.4,
      tm/shared/mv.ssh,
      tm/qcow2/mv.ssh,
    ]
  reason: Retrying a finished move deletes the VM's only disks.
- name: transfer-writeback
  kind: data safety
  by: patch
  targets: [tm/local/mvds, tm/ssh/mvds, tm/shared/mvds.ssh, tm/qcow2/mvds.ssh]
  reason: An interrupted or retried termination truncates a persistent image.
- name: transfer-writeback-lvm
  kind: data safety
  by: patch
  targets: [tm/fs_lvm/mvds, tm/fs_lvm_ssh/mvds]
  reason: The same happens to a persistent image on LVM.
- name: transfer-writeback-ceph
  kind: data safety
  by: patch
  targets: [tm/ceph/mvds.ssh]
  reason: A termination on Ceph with local disks can't be retried.
- name: transfer-delete
  kind: data safety
  by: patch
  targets: [tm/ceph/delete, tm/fs_lvm/delete, tm/fs_lvm_ssh/delete]
  reason: A termination on Ceph or LVM can't be retried. `fs_lvm_ssh` deletes the thin pool before its persistent disks are saved.
- name: transfer-migration
  kind: data safety
  by: patch
  targets:
    [
      tm/local/p*migrate,
      "tm/{ceph,fs_lvm_ssh,qcow2,shared,ssh}/{pre,post}migrate",
      tm/fs_lvm/premigrate,
      "tm/lvm/{fail,pre,post}migrate >= 7.4",
    ]
  reason: A retried live migration deletes the directory of the running VM.
- name: kvm-migrate
  kind: data safety
  by: patch
  targets: [vmm/kvm/migrate, vmm/kvm/migrate_local]
  reason: A failed live migration can destroy the running VM.
- name: kvm-save
  kind: data safety
  by: patch
  targets: [vmm/kvm/save]
  reason: A retried save replaces the checkpoint with an empty file.
- name: kvm-keep-nvram
  kind: data safety
  by: patch
  targets: [vmm/kvm/opennebula_vm.rb]
  releases: "< 7.6"
  upstream: https://github.com/OpenNebula/one/issues/7770
  reason: A live migration between datastores deletes the UEFI variables.
- name: migration-same-host
  kind: fix
  by: patch
  targets: [/usr/lib/one/mads/one_vmm_exec.rb]
  releases: "< 7.6"
  upstream: https://github.com/OpenNebula/one/issues/7947
  reason: A live migration between datastores removes the VM's Open vSwitch port.
- name: kvm-shutdown-wait
  kind: speed
  by: patch
  targets: [vmm/kvm/shutdown]
  reason: Each power-off, undeployment and termination waits 4 seconds after the VM has stopped.
- name: transfer-connection-wait
  kind: speed
  by: patch
  targets: [tm/lib/tm_action.rb]
  reason: Each small step of a transfer or backup waits for a new SSH connection.
- name: vgpu-probe-wait
  kind: speed
  by: patch
  targets: [vgpu]
  releases: "< 7.6"
  reason: Each VM that starts or stops makes its host run all system probes again, even without a vGPU.

# Networks
- name: network-lock
  kind: data safety
  by: patch
  targets: [vnm/vnm_driver.rb]
  reason: Two overlapping network actions leave a VM without security groups.
- name: network-bridge-claims
  kind: fix
  by: patch
  targets: [vnm/vnm_driver.rb]
  reason: The last VM that leaves a bridge deletes it, although another VM is starting or arriving there. Open vSwitch isn't patched.
- name: network-cleanup-wait
  kind: speed
  by: patch
  targets: [vnm/security_groups_iptables.rb]
  reason: Each start and migration waits 0.5 seconds for the removal of firewall rules that don't exist.
- name: redirection-wait
  kind: speed
  by: patch
  targets: [/usr/lib/one/mads/one_vmm_exec.rb]
  reason: Each boot redirects the guest's frames to the transparent proxy, which only a migrated guest needs.
- name: tproxy-keep-entries
  kind: fix
  by: patch
  targets: [vnm/tproxy.rb]
  reason: A VM that starts takes the `tproxy` entries of other networks, and those that don't resolve, from the VMs on its bridge.
- name: tproxy-relay
  kind: guard
  by: patch
  targets: [vnm/tproxy.rb]
  reason: Guests' OneGate tokens cross the LAN unencrypted, and a guest uses up its three attempts to report READY while the front-end restarts.
  proof: The proxy forwards only to the relay.
- name: onegate-rewind
  kind: fix
  by: patch
  targets: [/usr/lib/one/onegate/onegate-server.rb]
  releases: "< 7.6"
  upstream: https://github.com/OpenNebula/one/commit/788fe95166
  reason: With Rack 3, `onegate service scale` fails.

# Monitoring
- name: monitoring-key
  kind: guard
  by: patch
  targets: [im/run_monitord_client]
  reason: The agent writes its key to a file that all users of the host can read.
  proof: The agent's configuration lacks the key.
- name: monitoring-seal
  kind: guard
  by: patch
  targets: [im/lib/monitord_client.rb]
  reason: Hosts' reports are neither encrypted nor authenticated, and large ones are lost.
  proof: A report can't be read on the network.
- name: monitoring-disk-sizes
  kind: fix
  by: patch
  targets: [datastore/libfs.sh]
  reason: The datastore drivers' reports are unauthenticated, so the monitoring proxy drops them.
- name: agent-limit-guest-output
  kind: guard
  by: patch
  targets: [im/lib/domain.rb, im/lib/kvm_qemu_ga.rb >= 7.2]
  reason: One guest's answer can make the report of all VMs on its host too large or invalid, or alter their command results.
  proof: A long value is cut.
- name: agent-isolate-guest-errors
  kind: fix
  by: patch
  targets: [im/lib/kvm.rb, im/lib/kvm_qemu_ga.rb >= 7.2]
  reason: One guest's invalid answer stops the probe for all VMs.
- name: agent-ignore-signal
  kind: fix
  by: patch
  targets: [im/run_monitord_client]
  reason: A VM with a vGPU that starts or stops while the monitoring agent starts kills the agent.
- name: agent-keep-address
  kind: fix
  by: patch
  targets: [im/lib/monitord_client.rb]
  reason: An agent that starts while `monitorAddress` doesn't resolve exits, so its host enters ERROR.

# Files that the drivers get
- name: monitoring-envelope
  kind: fix
  by: file
  code: monitoring/envelope.rb
  targets: [im/lib/envelope.rb]
  reason: "`monitoring-seal` can't seal a report."
- name: monitoring-sender
  kind: fix
  by: file
  code: monitoring/sender.rb
  targets: [im/lib/sender.rb]
  reason: "`monitoring-seal` can't send a report."
- name: kvm-checkpoint
  kind: data safety
  by: file
  code: drivers/checkpoint.sh
  targets: [vmm/kvm/checkpoint.sh]
  reason: "`kvm-save` can't check a checkpoint."
- name: bridge-claims
  kind: fix
  by: file
  code: drivers/bridge_claims.rb
  targets: [vnm/bridge_claims.rb]
  reason: "`network-bridge-claims` can't tell which VMs need a bridge."
- name: network-hook
  kind: data safety
  by: file
  code: operations/network-hook
  targets: ["vnm/{802.1Q,bridge,fw,ovswitch,ovswitch_vxlan,vxlan}/{pre,post,clean}.d/ensure-post"]
  reason: A VM has no security groups if the front-end fails just after starting it. A migrated guest sends to the MAC address of its previous host's transparent proxy.
- name: tproxy-sync
  kind: fix
  by: file
  code: tproxy/sync.rb
  targets: [vnm/tproxy_sync.rb]
  reason: The transparent proxy changes only when a NIC starts, so running VMs keep outdated targets.
- name: tproxy-driver
  kind: fix
  by: file
  code: tproxy/driver.rb
  targets: [vnm/tproxy_driver.rb]
  reason: "`tproxy-relay` can't lead a starting NIC to the relay."
- name: onegate-relay
  kind: fix
  by: file
  code: tproxy/relay.rb
  targets: [vnm/onegate_relay.rb]
  reason: "`tproxy-relay` has no relay."
- name: tproxy-probe
  kind: fix
  by: file
  code: tproxy/probe
  targets: ["im/{kvm,qemu}-probes.d/host/beacon/tproxy.sh"]
  reason: A dead daemon of the transparent proxy starts again only with the next NIC.
- name: patches-probe
  kind: fix
  by: file
  code: enrolment/patches-probe
  targets: ["im/{kvm,qemu}-probes.d/host/system/patches.sh"]
  reason: Hosts don't report pending OS updates and reboots.
- name: ldap
  kind: fix
  by: preload
  code: login/ldap.rb
  targets: [/usr/lib/one/ruby/opennebula/ldap_auth.rb]
  needs: [def find_user, def get_groups, def in_hash_ignore_case]
  replaces: auth/ldap/authenticate
  upstream: https://github.com/OpenNebula/one/issues/5488
  reason: The driver mishandles commas and non-ASCII characters in names and DNs.
- name: saml
  kind: guard
  by: preload
  code: login/saml.rb
  targets: [/usr/lib/one/ruby/opennebula/saml_auth.rb]
  needs: [def validate_assertion, def validate_required_group, def get_groups]
  replaces: auth/saml/authenticate
  releases: ">= 7.0.1"
  reason: The driver accepts any user's assertion as the password of every SAML user, and reads groups from unsigned parts of the response.
  proof: An assertion isn't accepted for another user.

# Libraries that replace functions of oned
- name: calls
  kind: fix
  by: library
  code: undo/calls.c
  targets: [/usr/bin/oned]
  reason: oned reports who changed an object only in its debug log, so `undo` can't name the caller.
- name: documents
  kind: guard
  by: library
  code: admission/documents.c
  targets: [/usr/bin/oned]
  reason: A user's text can add to the backups that a VM or image lists, which oned deletes.
  proof: A note can't add a list of backups.
- name: caller
  kind: fix
  by: library
  code: imports/caller.c
  targets: [/usr/bin/oned]
  reason: The datastore driver doesn't know who asks for a URL's size, so administrators can't import from the LAN either.
- name: failures
  kind: guard
  by: library
  code: mysql/failures.c
  targets: [/usr/bin/oned, /usr/lib/one/mads/onemonitord, /usr/bin/onedb]
  upstream: https://github.com/OpenNebula/one/issues/7277
  reason: oned, onemonitord and onedb have no database TLS. oned also acknowledges a write that the server couldn't store.
  proof: With a CA, no login goes to a server without TLS.
- name: changes
  kind: data safety
  by: library
  code: sqlite/changes.c
  targets: [/usr/bin/oned]
  reason: oned acknowledges a write that SQLite couldn't store, and followers never purge their logs.
- name: election_timer
  kind: fix
  by: library
  code: raft/election_timer.c
  targets: [/usr/bin/oned]
  reason: oned has no leadership transfer, and starts elections before it can receive heartbeats.
- name: address_cache
  kind: fix
  by: library
  code: raft/address_cache.c
  targets: [/usr/bin/oned, /usr/bin/onezone]
  reason: A DNS outage stops replication, and the calls between replicas don't reach the TLS relay.
- name: mounts
  kind: fix
  by: library
  code: configuration/mounts.c
  reason: In the preflight pod, each service sees the files of all containers.

# Scripts that are loaded before a program
- name: fireedge
  kind: guard
  by: preload
  code: fireedge/guard.js
  targets: [/usr/lib/one/fireedge/dist/index.js]
  reason: A user of Sunstone can act as any other user. SPICE consoles bypass the access checks, so they are refused.
  proof: A session lacks serveradmin's token, and the routes and consoles are ours.
- name: fireedge_log
  kind: guard
  by: preload
  code: runtime/fireedge_log.js
  targets: [/usr/lib/one/fireedge/dist/index.js]
  upstream: https://github.com/OpenNebula/one/issues/7106
  reason: FireEdge logs API responses with password hashes, and in 7.0.0 also new passwords.
  proof: The log names a call, but not its arguments.
- name: own_zone
  kind: fix
  by: preload
  code: federation/own_zone.js
  targets: [/usr/lib/one/fireedge/dist/index.js]
  reason: FireEdge calls its own zone at the public endpoint, which leads out of the pod.
- name: oneflow
  kind: guard
  by: preload
  code: oneflow/server.rb
  targets: [/usr/lib/one/oneflow/oneflow-server.rb]
  reason: A user who may only use a service can change it, and an owner can make OneFlow act on other users' VMs.
  proof: A member's refused change of a template isn't reported as a success.
- name: oneflow-resumption
  kind: fix
  by: preload
  code: oneflow/resumption.rb
  targets: [/usr/lib/one/oneflow/oneflow-server.rb]
  reason: OneFlow resumes no service if oned doesn't answer at its start, and never one that is `PENDING` or whose step failed while oned restarted.
- name: oneflow-promptness
  kind: speed
  by: preload
  code: oneflow/promptness.rb
  targets: [/usr/lib/one/oneflow/oneflow-server.rb]
  reason: An action on a service waits up to 15 seconds for oned's timer, and 30 seconds for a VM that was faster than OneFlow.
- name: onegate
  kind: guard
  by: preload
  code: onegate/server.rb
  targets: [/usr/lib/one/onegate/onegate-server.rb]
  reason: A guest can do more than the `onegate` command offers. OneGate answers 401 to a valid token while oned is unavailable.
  proof: A guest can't set its priority.
- name: secrets
  kind: guard
  by: preload
  code: runtime/secrets.rb
  reason: Ruby drivers print a failed script with the passwords that it exports.
  proof: An exported password isn't printed.
- name: onecfg
  kind: fix
  by: preload
  code: configuration/corrections.rb
  targets: [/usr/bin/onecfg]
  reason: "`ins` and `rm` drop other values of some lists, or a variable's `export`. A YAML file with only comments accepts no key."

# Proxies
- name: gates
  kind: guard
  by: proxy
  code: edge/gate.sh
  reason: A few connections without a login can block each server, and a client can make oned exit.
  proof: An incomplete request doesn't reach the server.
- name: raft-proxy
  kind: data safety
  by: proxy
  code: raft/raft_proxy.rb
  reason: oned's Raft implementation can lose acknowledged writes during a leader change.
- name: raft-relay
  kind: guard
  by: proxy
  code: raft/relay.rb
  reason: Replication carries oneadmin's password unencrypted, and oned has no client certificates.
  proof: A stranger's certificate isn't accepted.
- name: monitoring-proxy
  kind: guard
  by: proxy
  code: monitoring/proxy.rb
  reason: Anyone who reaches the monitoring port can control the hosts.
  proof: An unsealed report doesn't change its host.

# Defaults that differ from the packages
- name: network-access
  kind: guard
  by: setting
  code: configuration/settings.sh
  reason: A new group can use every network. The change sets `DEFAULT_VDC_CLUSTER_NET_ACL = "-"`.
  proof: A new group can't read a private network.
- name: restricted-attributes
  kind: guard
  by: setting
  code: configuration/settings.sh
  reason: Users control backups and VM failover, and can read a new S3 key before it is sealed.
  proof: A member can't set `RECOVERY`.
- name: owners-backups
  kind: fix
  by: setting
  code: configuration/settings.sh
  reason: Only administrators can back up and restore a VM, and open its log in Sunstone.
- name: views
  kind: fix
  by: setting
  code: configuration/views.sh
  reason: Users can't create a service template in Sunstone, and the tabs of disabled services fail.
- name: database-timeout
  kind: data safety
  by: setting
  code: configuration/settings.sh
  reason: With SQLite, oned drops a write that waits 2.5 seconds for a backup. The change sets `DB/TIMEOUT` to 120 seconds.
- name: driver-priority
  kind: fix
  by: setting
  code: configuration/files.sh
  reason: At the packaged CPU priority, drivers miss oned's start deadline on a busy node.
- name: saml-groups
  kind: fix
  by: setting
  code: login/drivers.sh
  reason: The SAML driver treats a new, empty mapping file as current, and maps no groups for 5 minutes.
- name: fenced-connections
  kind: data safety
  by: setting
  code: recovery/connections.sh
  reason: A driver that waits for SSH can start a VM on a returning host after that VM has failed over.
- name: autostart
  kind: fix
  by: routine
  code: hooks/autostart.rb
  reason: OpenNebula's autostart hook, if registered, misses VMs that are found powered off before the hook manager starts.
- name: showback
  kind: fix
  by: routine
  code: showback/calculation.rb
  reason: oned stops after 10,000 history records, and reports success.

# Direct writes to the database
- name: backup-deploy-id
  kind: data safety
  by: sql
  code: vm-backup
  reason: A VM that is deployed for its backup without booting has no `DEPLOY_ID`, so its backup goes to another repository. This updates `vm_pool`.
- name: abandoned-migrations
  kind: data safety
  by: sql
  code: recovery/abandoned_migrations.rb
  reason: After a kill or a leader change just before a migration, the VM can be started twice. This updates `vm_pool`.
- name: confirmed-boots
  kind: data safety
  by: sql
  code: operations/vm_steps.rb
  reason: A VM whose state `BOOT` or `DEPLOY_ID` wasn't stored runs, but stays in `PROLOG` or survives its termination. This updates `vm_pool`.
- name: id-counters
  kind: fix
  by: sql
  code: database/counters.sh
  reason: After a lost write, a counter can stay below an existing ID, and oned can't create objects of that kind. This updates `pool_control`.
- name: username-case
  kind: fix
  by: sql
  code: login/drivers.sh
  upstream: https://github.com/OpenNebula/one/issues/4111
  reason: With LDAP, SQLite doesn't find a user who types capitals. This changes the collation of `user_pool.name`.
