# A small cloud with a few KVM hosts. They reach the front-end through a load balancer, whose address becomes `hostname`
# and `monitorAddress`. Replace the registry and the hosts with your own.
config:
  opennebula-kubernetes:name: one
  opennebula-kubernetes:version: 7.4.0
  opennebula-kubernetes:image:
    build: { registry: "localhost:5000" } # or `reference`, for an existing image
  opennebula-kubernetes:expose:
    type: LoadBalancer
  opennebula-kubernetes:storage:
    size: 200Gi
  # Set `enrolment.login`, or run the output `prepareCommand` on each host as root. `up` lists the hosts that need it.
  opennebula-kubernetes:hypervisors:
    - name: kvm1.example.net
    - name: kvm2
      address: 192.0.2.22
  opennebula-kubernetes:enrolment:
    preflight: true # fails instead of warning if a host can't reach the front-end
  # VMs reach OneGate through their host.
  opennebula-kubernetes:tproxy:
    enabled: true
  # VM backups every night. Like the front-end's backups, they are on a volume that is lost with the cluster.
  # To use S3 instead, see docs/backup/front-end.md.
  opennebula-kubernetes:vmBackup: {}
