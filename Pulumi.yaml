name: opennebula-kubernetes
description: The front-end of an OpenNebula cloud on Kubernetes, for KVM hypervisors outside the cluster
main: stack/start.js
runtime:
  name: nodejs
  options:
    packagemanager: npm
    typescript: false
requiredPulumiVersion: ">=3.248.0"
# Each key after `protect` is an input of the component (docs/reference/configuration.md). An empty string or map means "unset". Pulumi
# requires a value for every declared key, so inputs whose empty value has a meaning aren't declared here (`backup: {}` enables backups).
config:
  name:
    description: Name of the front-end, and of its StatefulSet, Services and namespace.
    default: opennebula
  protect:
    description: Whether Pulumi rejects the deletion of the front-end, also by `destroy`.
    default: false
  version:
    description: 'OpenNebula version, 7.0 or later: a release series such as "7.4", or an exact release such as "7.4.0".'
    default: 7.4.0
  image:
    description: "Container image of the front-end: an existing image, or one built from this package's Dockerfile. Members: reference, build, pullPolicy, pullSecrets. Empty: the image published with this release, which a clone doesn't have."
    default: {}
  packageLogin:
    description: "Login for the package repository of the OpenNebula Enterprise Edition, or for a mirror. Members: repository, username, password. Empty: none, which selects the Community Edition."
    default: {}
  namespace:
    description: "Kubernetes namespace to deploy into. Empty: the component's name."
    default: ""
  createNamespace:
    description: Whether to create the namespace, with the "restricted" Pod Security Standard enforced.
    default: true
  replicas:
    description: "Number of front-end pods: 1, or 3 or 5 for high availability."
    default: 1
  raft:
    description: "Raft leader election among `replicas`. Members: electionTimeoutMilliseconds, electionStaggerMilliseconds. Empty: an election timeout of 2.5 seconds, preferring the first pod."
    default: {}
  drainTimeoutSeconds:
    description: How long a stopping pod waits for running operations, such as deployments, migrations and backups, from 0 to 86400 seconds.
    default: 300
  timeZone:
    description: 'IANA time zone, such as "Europe/Berlin". Empty: UTC for OpenNebula, and the time zone of kube-controller-manager for schedules.'
    default: ""
  clusterDomain:
    description: DNS domain of the Kubernetes cluster.
    default: cluster.local
  hostname:
    description: DNS name or IPv4 address at which hypervisors, and the front-end itself, reach the front-end on SSH port 22 to copy disk images.
    default: ""
  monitorAddress:
    description: DNS name or IP address to which hypervisors send monitoring data, over UDP and TCP on `monitorPort`.
    default: ""
  monitorPort:
    description: UDP and TCP port for monitoring data.
    default: 4124
  onegateEndpoint:
    description: 'URL at which VMs reach OneGate. Empty: "http://169.254.16.9:5030" with `tproxy`, otherwise OneGate at the load balancer''s address if there is one, otherwise unset.'
    default: ""
  tproxy:
    description: "Transparent proxy on the hypervisors, through which VMs reach OneGate. Members: enabled, onegate, onegateRemoteAddr, entries. Empty: disabled."
    default: {}
  services:
    description: "Enables and configures the OpenNebula services in the pod. Members: oned, hem, fireedge, guacd, oneflow, onegate, oneform, oneks, tls, sshd. Empty: all services except OneForm and OneKS."
    default: {}
  expose:
    description: 'How the front-end is exposed outside the Kubernetes cluster. Members: type, layout, annotations, loadBalancerClass, loadBalancerSourceRanges, nodePorts, nodePortRange, externalIPs, hostNetwork, externalTrafficPolicy. Empty: a Service of type "ClusterIP".'
    default: {}
  publicUrl:
    description: 'Public URL of Sunstone, such as "https://cloud.example.net": scheme, DNS name and optional port. Empty: the address of the Service.'
    default: ""
  gateway:
    description: "Gateway (Gateway API 1.2 or later) that routes `publicUrl` to Sunstone. Members: name, namespace, sectionName. Empty: none."
    default: {}
  internetProxy:
    description: "HTTP proxy through which OpenNebula reaches marketplaces and downloads disk images. Members: url, except. Empty: none."
    default: {}
  importRanges:
    description: "CIDR ranges from which users who aren't administrators may import images by URL, besides public addresses. Empty: none."
    default: []
  storage:
    description: "Persistent volume for the database, disk images and keys. Members: size, storageClass, accessMode, existingClaim, retain, datastores. Empty: a 20Gi PersistentVolumeClaim that `pulumi destroy` retains."
    default: {}
  credentials:
    description: "Password of oneadmin, and SSH keys. Members: oneadminPassword, sshPrivateKey, sshHostKey. Empty: generated once and stored encrypted in the Pulumi state."
    default: {}
  keyRotation:
    description: "Rotates keys in two steps: first add a key as valid, then switch to it. Members: sshKeyGenerations, hostKeyGenerations, monitorKeyGeneration, oneadminPasswordGeneration, serveradminGeneration, fireedgeKeyGeneration, databasePasswordGenerations, backupPasswordGenerations, formerBackupPassword, furtherSshPublicKeys, furtherHostPublicKeys. Empty: one key of each kind."
    default: {}
  database:
    description: "MySQL or MariaDB database, external or bundled. Members: bundled, host, port, name, existingSecret, username, password, caCertificate, requireTls, migrateFrom. Empty: SQLite on the data volume."
    default: {}
  login:
    description: "LDAP authentication, SAML single sign-on and two-factor authentication. Members: ldap, saml, defaultAuth, enforceSecondFactor. Empty: only OpenNebula's built-in user accounts."
    default: {}
  showback:
    description: "Showback (VM cost reports), calculated by a CronJob over SSH. Members: enabled, schedule, costs. Empty: once a day."
    default: {}
  restore:
    description: "Restores the front-end from a backup. Members: repository, snapshot, asOf, password, host, force. Empty: none."
    default: {}
  federation:
    description: "Makes the front-end a zone of a federation, whose zones share users, groups, ACLs and marketplaces. Members: mode, master, zone, endpoint, force. Empty: a standalone front-end."
    default: {}
  settings:
    description: "Additional changes to OpenNebula's configuration files, applied in order after the component's changes. Members: file, path, value, action, secret."
    default: []
  configFiles:
    description: "Files and directories to add to /etc/one, such as a Sunstone view. `settings` can then edit them. Members: path, content, directory, secret, existingConfigMap, existingSecret, key, executable. Empty: only the packaged files."
    default: []
  remotes:
    description: 'Custom drivers, hooks and probes with their configuration files, or overrides of packaged ones such as "tm/shared/clone". Members: path, content, directory, secret, existingConfigMap, existingSecret, key, executable. Empty: only the packaged files.'
    default: []
  enrolment:
    description: "How `up` sets up and enrolls `hypervisors`. Members: onFailure, timeoutSeconds, preflight, login, updatesAtOnce, packageRepository, packageKey. Empty: `up` fails if a host isn't monitored within 300 seconds."
    default: {}
  forwardSshKey:
    description: Whether drivers and hooks forward oneadmin's SSH key to hosts, so that root on any host controls the whole cloud.
    default: false
  authenticateMonitoring:
    description: Whether the front-end accepts only monitoring data that is encrypted and authenticated with the host's own key.
    default: true
  encryptMonitoring:
    description: Whether to generate an RSA key with which custom senders encrypt monitoring data.
    default: false
  containerLimits:
    description: "Resource limits for every container that doesn't set its own, including Jobs and the bundled database. Empty: none."
    default: {}
  containerRequests:
    description: 'Minimum resource requests of every container, including Jobs, as in { cpu: "50m", memory: "64Mi" }. Empty: none.'
    default: {}
  pod:
    description: "Additional volumes, variables, sidecars and annotations of the front-end's pods. Members: volumes, env, sidecars, annotations. Empty: none."
    default: {}
  scheduling:
    description: "Scheduling constraints for the pods. Members: nodeSelector, tolerations, affinity, priorityClassName. Empty: any node."
    default: {}
  labels:
    description: Additional labels for all Kubernetes objects and pods.
    default: {}
  annotations:
    description: Additional annotations for all Kubernetes objects and pods.
    default: {}
