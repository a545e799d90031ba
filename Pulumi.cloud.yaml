# A production cloud that follows the checklist in docs/getting-started/production.md. Names and addresses are examples.
# Replace each uppercase placeholder with `npx opennebula-kubernetes pulumi config set --stack cloud --secret --path …`.
config:
  opennebula-kubernetes:name: one
  # opennebula-kubernetes:protect: true # recommended: makes `destroy` fail until you deploy without it
  opennebula-kubernetes:version: 7.4.0
  opennebula-kubernetes:image:
    reference: registry.example.net/cloud/opennebula@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  opennebula-kubernetes:replicas: 3
  opennebula-kubernetes:storage:
    size: 50Gi
    datastores: { storageClass: nfs, accessMode: ReadWriteMany, size: 2Ti }
  # The API is down while the database is. Use a highly available server, or omit this for SQLite on each replica.
  opennebula-kubernetes:database:
    host: db.example.net # its certificate must come from a public CA, or from `caCertificate`
    existingSecret: database
  opennebula-kubernetes:expose:
    type: LoadBalancer
    externalTrafficPolicy: Local # lets `access` see source addresses
    annotations: { metallb.io/loadBalancerIPs: 192.0.2.50 } # a static address; the annotation depends on the load balancer
  opennebula-kubernetes:hostname: cloud.example.net # resolves to that address
  opennebula-kubernetes:monitorAddress: 192.0.2.50
  opennebula-kubernetes:tproxy: { enabled: true }
  # Each port is open only to those who need it.
  opennebula-kubernetes:access:
    hypervisorRanges: [198.51.100.0/24]
    clientRanges: [203.0.113.0/24]
    collectors: [{ namespace: monitoring }]
  opennebula-kubernetes:publicUrl: https://cloud.example.net:2616
  opennebula-kubernetes:tls:
    issuer: { name: letsencrypt, kind: ClusterIssuer }
    publicNames: true
  opennebula-kubernetes:metrics:
    operator: true
    operatorLabels: { release: prometheus }
  opennebula-kubernetes:backup:
    password: BACKUP_PASSWORD # also store it outside the cluster and the Pulumi state
    repository:
      s3:
        bucket: opennebula-backups
        endpoint: https://s3.example.net
        accessKeyId: BACKUP_ACCESS_KEY_ID
        secretAccessKey: BACKUP_SECRET_ACCESS_KEY
    copy:
      s3:
        bucket: opennebula-copies
        endpoint: https://s3.offsite.example.net
        accessKeyId: COPY_ACCESS_KEY_ID
        secretAccessKey: COPY_SECRET_ACCESS_KEY
  # Hosts receive this key, so it must not open the other buckets.
  opennebula-kubernetes:vmBackup:
    repository:
      s3:
        bucket: opennebula-machines
        endpoint: https://s3.example.net
        accessKeyId: VM_ACCESS_KEY_ID
        secretAccessKey: VM_SECRET_ACCESS_KEY
    copy:
      s3:
        bucket: opennebula-copies
        endpoint: https://s3.offsite.example.net
        accessKeyId: COPY_ACCESS_KEY_ID
        secretAccessKey: COPY_SECRET_ACCESS_KEY
  opennebula-kubernetes:recovery:
    user: fence
    password: BMC_PASSWORD
  opennebula-kubernetes:hypervisors:
    - name: kvm1.example.net
      powerControl: { redfish: https://kvm1-bmc.example.net }
    - name: kvm2.example.net
      powerControl: { redfish: https://kvm2-bmc.example.net }
    - name: kvm3.example.net
      powerControl: { redfish: https://kvm3-bmc.example.net }
