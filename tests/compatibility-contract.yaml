# Names and values that existing deployments depend on. Changing or removing a line is a breaking change.
outputs:
  backupPassword: string
  caCertificate: string
  endpoints: "#/types/opennebula-kubernetes:index:Endpoints"
  enrolCommand: string
  hostScript: string
  hostname: string
  hypervisorStates: array
  imageReference: string
  lastBackup: "#/types/opennebula-kubernetes:index:LastBackup"
  monitorAddress: string
  namespace: string
  oneadminPassword: string
  podSelector: object
  prepareCommand: string
  providerConfig: "#/types/opennebula-kubernetes:index:ProviderConfig"
  resourceNames: "#/types/opennebula-kubernetes:index:ResourceNames"
  sshHostKey: string
  sshPublicKey: string
resources:
  docker:index/image:Image one-image: opennebula-kubernetes:index:OpenNebula one
  kubernetes:apps/v1:Deployment one-recovery: opennebula-kubernetes:index:OpenNebula one
  kubernetes:apps/v1:StatefulSet one: opennebula-kubernetes:index:OpenNebula one
  kubernetes:apps/v1:StatefulSet one-database: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:CronJob one-backup: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:CronJob one-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:CronJob one-backup-datastores: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:CronJob one-backup-verify: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:CronJob one-backup-watchdog: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:CronJob one-showback: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:CronJob one-vm-backup: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:CronJob one-vm-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:CronJob one-vm-trial: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:Job one-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:Job one-database-check: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:Job one-hypervisors: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:Job one-restore: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:Job one-start: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:Job one-vm-backup: opennebula-kubernetes:index:OpenNebula one
  kubernetes:batch/v1:Job one-vm-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:cert-manager.io/v1:Certificate one-tls: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-addresses: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-addresses-staged: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-alerts: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-backup-result: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-copy-result: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-dashboard: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-hypervisors: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-hypervisors-result: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-raft: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-settings: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ConfigMap one-trial-settings: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Namespace one-namespace: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:NamespacePatch one-namespace: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:NamespacePatch one-namespace-exists: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:PersistentVolumeClaim one-data: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:PersistentVolumeClaimPatch one-backup: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:PersistentVolumeClaimPatch one-data: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:PersistentVolumeClaimPatch one-data-1: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:PersistentVolumeClaimPatch one-data-2: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:PersistentVolumeClaimPatch one-database: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:PersistentVolumeClaimPatch one-datastores: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Pod one-first-endpoint: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Pod one-trial: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-backup: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-credentials: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-database-login: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-database-server: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-database-tls: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-host-key: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-hypervisors-former-keys: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-ldap: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-monitor-key: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-recovery: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-restore: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-restored: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-secret-remotes: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-secret-settings: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-tls: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-tls-ca: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-trial-secret-remotes: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-trial-secret-settings: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-vm-backup: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Secret one-vm-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:SecretPatch one-backup-passwords: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:SecretPatch one-vm-backup-passwords: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Service one: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Service one-database: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Service one-fireedge: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Service one-headless: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Service one-metrics: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:Service one-udp: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ServiceAccount one-backup: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ServiceAccount one-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ServiceAccount one-backup-watchdog: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ServiceAccount one-first-endpoint: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ServiceAccount one-hypervisors: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ServiceAccount one-raft: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ServiceAccount one-recovery: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ServiceAccount one-restore: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ServiceAccount one-start: opennebula-kubernetes:index:OpenNebula one
  kubernetes:core/v1:ServiceAccount one-vm-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:gateway.networking.k8s.io/v1:HTTPRoute one: opennebula-kubernetes:index:OpenNebula one
  kubernetes:monitoring.coreos.com/v1:PrometheusRule one-prometheusrule: opennebula-kubernetes:index:OpenNebula one
  kubernetes:monitoring.coreos.com/v1:ServiceMonitor one-servicemonitor: opennebula-kubernetes:index:OpenNebula one
  kubernetes:networking.k8s.io/v1:Ingress one: opennebula-kubernetes:index:OpenNebula one
  kubernetes:networking.k8s.io/v1:NetworkPolicy one: opennebula-kubernetes:index:OpenNebula one
  kubernetes:networking.k8s.io/v1:NetworkPolicy one-database: opennebula-kubernetes:index:OpenNebula one
  kubernetes:networking.k8s.io/v1:NetworkPolicy one-fireedge: opennebula-kubernetes:index:OpenNebula one
  kubernetes:networking.k8s.io/v1:NetworkPolicy one-metrics: opennebula-kubernetes:index:OpenNebula one
  kubernetes:policy/v1:PodDisruptionBudget one: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-backup: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-backup-watchdog: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-first-endpoint: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-hypervisors: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-raft: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-recovery: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-restore: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-start: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-vm-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-backup: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-backup-copy: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-backup-watchdog: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-first-endpoint: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-hypervisors: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-raft: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-recovery: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-restore: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-start: opennebula-kubernetes:index:OpenNebula one
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-vm-backup-copy: opennebula-kubernetes:index:OpenNebula one
  opennebula-kubernetes:index:OpenNebula one: none
  random:index/randomPassword:RandomPassword one-backup-password: opennebula-kubernetes:index:OpenNebula one
  random:index/randomPassword:RandomPassword one-database-password: opennebula-kubernetes:index:OpenNebula one
  random:index/randomPassword:RandomPassword one-password: opennebula-kubernetes:index:OpenNebula one
  random:index/randomPassword:RandomPassword one-vm-backup-password: opennebula-kubernetes:index:OpenNebula one
  tls:index/certRequest:CertRequest one-tls: opennebula-kubernetes:index:OpenNebula one
  tls:index/locallySignedCert:LocallySignedCert one-tls: opennebula-kubernetes:index:OpenNebula one
  tls:index/privateKey:PrivateKey one-database-tls: opennebula-kubernetes:index:OpenNebula one
  tls:index/privateKey:PrivateKey one-host-key: opennebula-kubernetes:index:OpenNebula one
  tls:index/privateKey:PrivateKey one-monitor-key: opennebula-kubernetes:index:OpenNebula one
  tls:index/privateKey:PrivateKey one-ssh-key: opennebula-kubernetes:index:OpenNebula one
  tls:index/privateKey:PrivateKey one-tls: opennebula-kubernetes:index:OpenNebula one
  tls:index/privateKey:PrivateKey one-tls-ca: opennebula-kubernetes:index:OpenNebula one
  tls:index/selfSignedCert:SelfSignedCert one-database-tls: opennebula-kubernetes:index:OpenNebula one
  tls:index/selfSignedCert:SelfSignedCert one-tls-ca: opennebula-kubernetes:index:OpenNebula one
objects:
  kubernetes:apps/v1:Deployment one-recovery: auto-named by Pulumi
  kubernetes:apps/v1:StatefulSet one: one
  kubernetes:apps/v1:StatefulSet one-database: one-database
  kubernetes:batch/v1:CronJob one-backup: one-backup
  kubernetes:batch/v1:CronJob one-backup-copy: one-backup-copy
  kubernetes:batch/v1:CronJob one-backup-datastores: one-backup-datastores
  kubernetes:batch/v1:CronJob one-backup-verify: one-backup-verify
  kubernetes:batch/v1:CronJob one-backup-watchdog: one-backup-watchdog
  kubernetes:batch/v1:CronJob one-showback: one-showback
  kubernetes:batch/v1:CronJob one-vm-backup: one-vm-backup
  kubernetes:batch/v1:CronJob one-vm-backup-copy: one-vm-backup-copy
  kubernetes:batch/v1:CronJob one-vm-trial: one-vm-trial
  kubernetes:batch/v1:Job one-backup-copy: auto-named by Pulumi
  kubernetes:batch/v1:Job one-database-check: auto-named by Pulumi
  kubernetes:batch/v1:Job one-hypervisors: auto-named by Pulumi
  kubernetes:batch/v1:Job one-restore: auto-named by Pulumi
  kubernetes:batch/v1:Job one-start: auto-named by Pulumi
  kubernetes:batch/v1:Job one-vm-backup: auto-named by Pulumi
  kubernetes:batch/v1:Job one-vm-backup-copy: auto-named by Pulumi
  kubernetes:cert-manager.io/v1:Certificate one-tls: one-tls
  kubernetes:core/v1:ConfigMap one-addresses: one-addresses
  kubernetes:core/v1:ConfigMap one-addresses-staged: one-addresses-staged
  kubernetes:core/v1:ConfigMap one-alerts: one-alerts
  kubernetes:core/v1:ConfigMap one-backup-result: auto-named by Pulumi
  kubernetes:core/v1:ConfigMap one-copy-result: auto-named by Pulumi
  kubernetes:core/v1:ConfigMap one-dashboard: one-dashboard
  kubernetes:core/v1:ConfigMap one-hypervisors: auto-named by Pulumi
  kubernetes:core/v1:ConfigMap one-hypervisors-result: auto-named by Pulumi
  kubernetes:core/v1:ConfigMap one-raft: one-raft
  kubernetes:core/v1:ConfigMap one-settings: auto-named by Pulumi
  kubernetes:core/v1:ConfigMap one-trial-settings: auto-named by Pulumi
  kubernetes:core/v1:Namespace one-namespace: one
  kubernetes:core/v1:NamespacePatch one-namespace: one
  kubernetes:core/v1:NamespacePatch one-namespace-exists: one
  kubernetes:core/v1:PersistentVolumeClaim one-data: data-one-0
  kubernetes:core/v1:PersistentVolumeClaimPatch one-backup: one-backup
  kubernetes:core/v1:PersistentVolumeClaimPatch one-data: data-one-0
  kubernetes:core/v1:PersistentVolumeClaimPatch one-data-1: data-one-1
  kubernetes:core/v1:PersistentVolumeClaimPatch one-data-2: data-one-2
  kubernetes:core/v1:PersistentVolumeClaimPatch one-database: data-one-database-0
  kubernetes:core/v1:PersistentVolumeClaimPatch one-datastores: one-datastores
  kubernetes:core/v1:Pod one-first-endpoint: one-first-endpoint
  kubernetes:core/v1:Pod one-trial: auto-named by Pulumi
  kubernetes:core/v1:Secret one-backup: auto-named by Pulumi
  kubernetes:core/v1:Secret one-backup-copy: auto-named by Pulumi
  kubernetes:core/v1:Secret one-credentials: auto-named by Pulumi
  kubernetes:core/v1:Secret one-database-login: auto-named by Pulumi
  kubernetes:core/v1:Secret one-database-server: auto-named by Pulumi
  kubernetes:core/v1:Secret one-database-tls: auto-named by Pulumi
  kubernetes:core/v1:Secret one-host-key: auto-named by Pulumi
  kubernetes:core/v1:Secret one-hypervisors-former-keys: auto-named by Pulumi
  kubernetes:core/v1:Secret one-ldap: auto-named by Pulumi
  kubernetes:core/v1:Secret one-monitor-key: auto-named by Pulumi
  kubernetes:core/v1:Secret one-recovery: auto-named by Pulumi
  kubernetes:core/v1:Secret one-restore: auto-named by Pulumi
  kubernetes:core/v1:Secret one-restored: auto-named by Pulumi
  kubernetes:core/v1:Secret one-secret-remotes: auto-named by Pulumi
  kubernetes:core/v1:Secret one-secret-settings: auto-named by Pulumi
  kubernetes:core/v1:Secret one-tls: one-tls
  kubernetes:core/v1:Secret one-tls-ca: one-tls-ca
  kubernetes:core/v1:Secret one-trial-secret-remotes: auto-named by Pulumi
  kubernetes:core/v1:Secret one-trial-secret-settings: auto-named by Pulumi
  kubernetes:core/v1:Secret one-vm-backup: auto-named by Pulumi
  kubernetes:core/v1:Secret one-vm-backup-copy: auto-named by Pulumi
  kubernetes:core/v1:SecretPatch one-backup-passwords: one-backup-passwords
  kubernetes:core/v1:SecretPatch one-vm-backup-passwords: one-backup-passwords
  kubernetes:core/v1:Service one: one
  kubernetes:core/v1:Service one-database: one-database
  kubernetes:core/v1:Service one-fireedge: one-fireedge
  kubernetes:core/v1:Service one-headless: one-headless
  kubernetes:core/v1:Service one-metrics: one-metrics
  kubernetes:core/v1:Service one-udp: one-udp
  kubernetes:core/v1:ServiceAccount one-backup: auto-named by Pulumi
  kubernetes:core/v1:ServiceAccount one-backup-copy: auto-named by Pulumi
  kubernetes:core/v1:ServiceAccount one-backup-watchdog: auto-named by Pulumi
  kubernetes:core/v1:ServiceAccount one-first-endpoint: one-first-endpoint
  kubernetes:core/v1:ServiceAccount one-hypervisors: auto-named by Pulumi
  kubernetes:core/v1:ServiceAccount one-raft: one-raft
  kubernetes:core/v1:ServiceAccount one-recovery: auto-named by Pulumi
  kubernetes:core/v1:ServiceAccount one-restore: auto-named by Pulumi
  kubernetes:core/v1:ServiceAccount one-start: auto-named by Pulumi
  kubernetes:core/v1:ServiceAccount one-vm-backup-copy: auto-named by Pulumi
  kubernetes:gateway.networking.k8s.io/v1:HTTPRoute one: one
  kubernetes:monitoring.coreos.com/v1:PrometheusRule one-prometheusrule: one
  kubernetes:monitoring.coreos.com/v1:ServiceMonitor one-servicemonitor: one
  kubernetes:networking.k8s.io/v1:Ingress one: one
  kubernetes:networking.k8s.io/v1:NetworkPolicy one: one
  kubernetes:networking.k8s.io/v1:NetworkPolicy one-database: one-database
  kubernetes:networking.k8s.io/v1:NetworkPolicy one-fireedge: one-fireedge
  kubernetes:networking.k8s.io/v1:NetworkPolicy one-metrics: one-metrics
  kubernetes:policy/v1:PodDisruptionBudget one: one
  kubernetes:rbac.authorization.k8s.io/v1:Role one-backup: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:Role one-backup-copy: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:Role one-backup-watchdog: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:Role one-first-endpoint: one-first-endpoint
  kubernetes:rbac.authorization.k8s.io/v1:Role one-hypervisors: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:Role one-raft: one-raft
  kubernetes:rbac.authorization.k8s.io/v1:Role one-recovery: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:Role one-restore: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:Role one-start: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:Role one-vm-backup-copy: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-backup: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-backup-copy: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-backup-watchdog: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-first-endpoint: one-first-endpoint
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-hypervisors: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-raft: one-raft
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-recovery: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-restore: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-start: auto-named by Pulumi
  kubernetes:rbac.authorization.k8s.io/v1:RoleBinding one-vm-backup-copy: auto-named by Pulumi
selectors:
  kubernetes:apps/v1:Deployment one-recovery:
    matchLabels:
      app.kubernetes.io/component: recovery
      app.kubernetes.io/instance: one
  kubernetes:apps/v1:StatefulSet one:
    matchLabels:
      app.kubernetes.io/component: front-end
      app.kubernetes.io/instance: one
      app.kubernetes.io/name: opennebula
  kubernetes:apps/v1:StatefulSet one-database:
    matchLabels:
      app.kubernetes.io/component: database
      app.kubernetes.io/instance: one
      app.kubernetes.io/name: opennebula
  kubernetes:core/v1:Service one:
    app.kubernetes.io/component: front-end
    app.kubernetes.io/instance: one
    app.kubernetes.io/name: opennebula
    statefulset.kubernetes.io/pod-name: one-0
  kubernetes:core/v1:Service one-database:
    app.kubernetes.io/component: database
    app.kubernetes.io/instance: one
    app.kubernetes.io/name: opennebula
  kubernetes:core/v1:Service one-fireedge:
    app.kubernetes.io/component: front-end
    app.kubernetes.io/instance: one
    app.kubernetes.io/name: opennebula
    statefulset.kubernetes.io/pod-name: one-0
  kubernetes:core/v1:Service one-headless:
    app.kubernetes.io/component: front-end
    app.kubernetes.io/instance: one
    app.kubernetes.io/name: opennebula
  kubernetes:core/v1:Service one-metrics:
    app.kubernetes.io/component: front-end
    app.kubernetes.io/instance: one
    app.kubernetes.io/name: opennebula
    statefulset.kubernetes.io/pod-name: one-0
  kubernetes:core/v1:Service one-udp:
    app.kubernetes.io/component: front-end
    app.kubernetes.io/instance: one
    app.kubernetes.io/name: opennebula
    statefulset.kubernetes.io/pod-name: one-0
  kubernetes:monitoring.coreos.com/v1:ServiceMonitor one-servicemonitor:
    matchLabels:
      app.kubernetes.io/component: metrics
      app.kubernetes.io/instance: one
  kubernetes:policy/v1:PodDisruptionBudget one:
    matchLabels:
      app.kubernetes.io/component: front-end
      app.kubernetes.io/instance: one
      app.kubernetes.io/name: opennebula
