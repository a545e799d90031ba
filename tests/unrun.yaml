# Commands in the manual that no test runs verbatim, with the reason: by page, then by heading or symptom. To test one, read it
# with tests/support/util/manualCommands.ts and remove its line here.
operations/runbook.md:
  The API and Sunstone are down, but the pod runs: &reads the command is read-only
  The certificate has expired: &cluster cluster tests cover the same commands with other names
  The only pod is `Terminating` on a failed node: &node it needs a second node
  A host has failed and its VMs don't fail over: *cluster
  The failed host is repaired: *cluster
  A host returns after weeks: *cluster
  A host is in state `err`: *reads
  A VM runs twice or is unknown to OpenNebula: *cluster
  A VM was deleted or damaged: &hosts it needs real hosts; restores are tested with restic and stubs
  A user, template or network was deleted: &undo tests of the image and the CLI cover deleting and restoring
  A PVC is `Terminating` while its pod runs: *cluster
  The stack is locked, but no update is running: *cluster
security/security-model.md:
  VM confinement with AppArmor: *reads
hosts/shared-storage.md:
  "Shared storage: NFS, Ceph and LVM": &function it only defines a shell function
  LVM on a SAN: it needs a SAN
backup/front-end.md:
  Front-end backup and point-in-time restore: *reads
  Configure scheduled backups to S3: &asks it needs a value from the user
  Unlock a locked repository: &bucket it needs the user's own bucket or backend
backup/immutable-copies.md:
  Restore from the immutable copy: *hosts
hosts/add-hosts.md:
  Add a host from a script: *asks
operations/troubleshooting.md:
  View status, logs and events: *cluster
  Read the log of a service or Job: *cluster
  Create a support bundle: *cluster
  A host is in error state: *reads
  A host is in error state, 2: *reads
  The data volume is full: *cluster
configuration/tls.md:
  Trust the CA in API clients: *cluster
  Use or renew your own certificate: *cluster
  Use or renew your own certificate, 2: *cluster
configuration/node-failures.md:
  Replica placement and anti-affinity: *node
  Recover a single replica from a failed node, 2: *node
operations/upgrade.md:
  Test an upgrade on a clone: *cluster
hosts/vm-high-availability.md:
  Configure fencing with Redfish, IPMI or a PDU: *asks
  Fence a host manually: *cluster
  Return a fenced host to service: *cluster
hosts/maintenance.md:
  Host maintenance, patching and live migration: *cluster
  Live migration doesn't finish: *hosts
  Drain and patch with kubectl only: *cluster
operations/consistency-check.md:
  Consistency check and orphaned disks: *cluster
  Run a health check and smoke test: *cluster
backup/disaster-recovery.md:
  Recover from a lost cluster: *asks
backup/virtual-machines.md:
  Configure VM backups and retention: *hosts
  Exclude or select VMs: *hosts
  Restore a VM: *hosts
  Restore in place: *hosts
  Restore a single disk or file: *hosts
  Restore with kubectl only: *hosts
  Export a VM to plain libvirt: *hosts
backup/undo.md:
  Restore deleted objects: *undo
  Restore deleted objects, 2: *undo
  Restore a deleted image file: &file it needs the user's own repository
  Restore a deleted image file, 2: *file
operations/pulumi-state.md:
  Change the passphrase: *asks
