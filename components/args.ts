import type * as pulumi from "@pulumi/pulumi";
import type { Backup, Restore } from "./backup";
import type { Setting } from "./configuration";
import type { Credentials, KeyRotation } from "./credentials";
import type { Services } from "./daemons";
import type { Database } from "./database";
import type { PodExtras } from "./extras";
import type { Federation } from "./federation";
import type { Enrolment, Hypervisor, Recovery } from "./hypervisors";
import type { Image, PackageLogin } from "./image";
import type { InternetProxy } from "./internetProxy";
import type { Login } from "./login";
import type { Metrics } from "./metrics";
import type { Access, Expose, TransparentProxy } from "./network";
import type { RemotesFile } from "./remotes";
import type { Raft } from "./replicas";
import type { Showback } from "./showback";
import type { Storage } from "./storage";
import type { SunstoneGateway, SunstoneIngress } from "./sunstone";
import type { Tls } from "./tls";
import type { VmBackup } from "./vmBackup";
import type { Scheduling } from "./workload";

/** Inputs of the `OpenNebula` component. `version` is required, and so is `image` unless one is published for it. */
export interface OpenNebulaArgs {
  /**
   * OpenNebula version, 7.0 or later: a release series such as "7.4", or an exact release such as "7.4.0". With
   * `image.build`, this version is installed. With `image.reference`, it must match the version in the image. Raising
   * the version upgrades the database. The preview rejects an upgrade that skips a major version, and rejects a
   * downgrade unless it comes with a new `restore` that sets `force`.
   */
  version: string;
  /**
   * Container image of the front-end: an existing image, or one built from this package's Dockerfile. Default: the
   * image published with this release, which a clone doesn't have.
   */
  image?: Image;
  /**
   * Login for the package repository of the OpenNebula Enterprise Edition, or for a mirror. The image build, the hosts
   * and the download of database migrators use it. Default: none, which selects the Community Edition.
   * @group Users and credentials
   */
  packageLogin?: PackageLogin;
  /** Kubernetes namespace to deploy into. Default: the component's name. @group Kubernetes */
  namespace?: pulumi.Input<string>;
  /**
   * Whether to create the namespace, with the "restricted" Pod Security Standard enforced. An existing namespace keeps
   * its labels, and the preview fails if it would not admit the pod. Must be `false` for system namespaces (`default`,
   * `kube-...`). While `storage.retain` is true, `pulumi destroy` retains the namespace along with the data volume.
   * Default: true. Pod restart: sometimes. @group Kubernetes
   */
  createNamespace?: boolean;
  /**
   * Number of front-end pods: 1, or 3 or 5 for high availability. Replicas elect a leader, and each has a dedicated
   * volume. A quorum (more than half) must be running, and the Service routes only to the leader. Even numbers are
   * rejected. The number can be changed with a regular update. Default: 1. Sets `FEDERATION/SERVER_ID` in
   * /etc/one/oned.conf. @group Availability and data
   */
  replicas?: number;
  /**
   * Raft leader election among `replicas`. Default: an election timeout of 2.5 seconds, preferring the first pod.
   * @group Availability and data
   */
  raft?: Raft;
  /**
   * How long `up` waits for the pods to become ready, from 60 to 86400 seconds. After that `up` fails, while the pods
   * keep trying to start. Allow more time to upgrade a large database, to restore disk images, or to move them to a
   * dedicated volume. Default: 570, plus 300 for each additional replica, because replicas start one at a time. Pod
   * restart: sometimes. @group Availability and data
   */
  startTimeoutSeconds?: number;
  /**
   * How long a stopping pod waits for running operations, such as deployments, migrations and backups, from 0 to 86400
   * seconds. It keeps serving meanwhile, and new VMs wait in PENDING. Operations that take longer are interrupted, and
   * settled by the next leader. This time doesn't count toward `startTimeoutSeconds`. Default: 300.
   * @group Availability and data
   */
  drainTimeoutSeconds?: number;
  /**
   * IANA time zone, such as "Europe/Berlin". Determines the day on which OpenNebula runs weekly and monthly actions,
   * the start of a showback month, and when this component's schedules run. Default: UTC for OpenNebula, and the time
   * zone of kube-controller-manager for schedules. @group OpenNebula services
   */
  timeZone?: string;
  /** DNS domain of the Kubernetes cluster. Default: "cluster.local". @group Networking */
  clusterDomain?: string;
  /**
   * DNS name or IPv4 address at which hypervisors, and the front-end itself, reach the front-end on SSH port 22 to copy
   * disk images. Use "auto" to let OpenNebula detect it. Loopback, link-local, multicast and unspecified addresses and
   * "localhost" are rejected. If unset, `expose.type` "LoadBalancer" uses the load balancer's address, and "ClusterIP"
   * with `hypervisors` uses the Service's cluster IP, which only Kubernetes nodes can reach. Otherwise the in-cluster
   * DNS name of the pod is used (of the Service, with multiple `replicas`), which external hypervisors can't resolve.
   * Sets `HOSTNAME` in /etc/one/oned.conf.
   */
  hostname?: pulumi.Input<string>;
  /**
   * DNS name or IP address to which hypervisors send monitoring data, over UDP and TCP on `monitorPort`. A name is
   * resolved on the hypervisor. With "auto", each host uses the source address of the front-end's SSH connection. The
   * addresses that `hostname` rejects are also rejected here. If unset, `expose.type` "LoadBalancer" uses the load
   * balancer's address, and the Service's cluster IP is used if `hostname` also defaults to it. Otherwise "auto" is
   * used, or the Service's DNS name with multiple `replicas`. Sets `NETWORK/MONITOR_ADDRESS` in /etc/one/monitord.conf.
   * Pod restart: sometimes.
   */
  monitorAddress?: pulumi.Input<string>;
  /**
   * UDP and TCP port for monitoring data. The pod, the Services and the hypervisors all use the same number, so with
   * `expose.type` "NodePort" it must be in the node port range. Default: 4124. Sets `NETWORK/PORT` in
   * /etc/one/monitord.conf. @group Networking
   */
  monitorPort?: number;
  /**
   * URL at which VMs reach OneGate. Default: "http://169.254.16.9:5030" with `tproxy`, otherwise OneGate at the load
   * balancer's address if there is one, otherwise unset. Sets `ONEGATE_ENDPOINT` in /etc/one/oned.conf.
   * @group VMs and hosts
   */
  onegateEndpoint?: pulumi.Input<string>;
  /** Transparent proxy on the hypervisors, through which VMs reach OneGate. Default: disabled. Pod restart: sometimes. */
  tproxy?: TransparentProxy;
  /**
   * Enables and configures the OpenNebula services in the pod. Default: all services except OneForm and OneKS.
   * @group OpenNebula services
   */
  services?: Services;
  /** How the front-end is exposed outside the Kubernetes cluster. Default: a Service of type "ClusterIP". */
  expose?: Expose;
  /**
   * TLS on all client ports. Default: a generated CA if `expose` makes the front-end reachable from outside the cluster,
   * and otherwise no TLS. Pod restart: sometimes.
   */
  tls?: Tls;
  /**
   * Public URL of Sunstone, such as "https://cloud.example.net": scheme, DNS name and optional port. The DNS name is
   * added to the `tls` certificate, and the output `endpoints.fireedge` uses this URL. Default: the address of the
   * Service. Pod restart: sometimes.
   */
  publicUrl?: pulumi.Input<string>;
  /**
   * Creates an Ingress that routes `publicUrl` to Sunstone. Mutually exclusive with `gateway`. Default: none. Pod
   * restart: sometimes. @group Networking
   */
  ingress?: SunstoneIngress;
  /**
   * Gateway (Gateway API 1.2 or later) that routes `publicUrl` to Sunstone. Default: none. Pod restart: sometimes.
   * @group Networking
   */
  gateway?: SunstoneGateway;
  /**
   * Restricts ingress to the front-end's ports and egress from its pods. Default: unrestricted, so any pod and any
   * client that reaches the Services can connect. Pod restart: no. @group Networking
   */
  access?: Access;
  /**
   * HTTP proxy through which OpenNebula reaches marketplaces and downloads disk images. Default: none.
   * @group Networking
   */
  internetProxy?: InternetProxy;
  /**
   * CIDR ranges from which users who aren't administrators may import images by URL, besides public addresses. The
   * front-end itself and link-local addresses are always refused. Default: none. @group Networking
   */
  importRanges?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Persistent volume for the database, disk images and keys. Default: a 20Gi PersistentVolumeClaim that `pulumi
   * destroy` retains. Pod restart: sometimes.
   */
  storage?: Storage;
  /**
   * Password of oneadmin, and SSH keys. Default: generated once and stored encrypted in the Pulumi state.
   * @group Users and credentials
   */
  credentials?: Credentials;
  /**
   * Rotates keys in two steps: first add a key as valid, then switch to it. Default: one key of each kind.
   * @group Users and credentials
   */
  keyRotation?: KeyRotation;
  /**
   * MySQL or MariaDB database, external or bundled. Default: SQLite on the data volume. Pod restart: sometimes.
   * @group Availability and data
   */
  database?: Database;
  /**
   * LDAP authentication, SAML single sign-on and two-factor authentication. Default: only OpenNebula's built-in user
   * accounts. @group Users and credentials
   */
  login?: Login;
  /**
   * Scheduled backups of the front-end and its images, taken by CronJobs over SSH. Default: backups on a second volume,
   * which `pulumi destroy` retains. Pod restart: no.
   */
  backup?: Backup;
  /** Scheduled backups of VM disks, taken by an OpenNebula backup job. Default: no backups. Pod restart: sometimes. */
  vmBackup?: VmBackup;
  /** Showback (VM cost reports), calculated by a CronJob over SSH. Default: once a day. @group Users and credentials */
  showback?: Showback;
  /**
   * Number of days to keep a terminated VM's record, including its accounting, from 1 to 36500. Older records are
   * permanently deleted on the schedule of `showback`, also if that is disabled. VMs that have costs keep their record. Default: keep
   * all. Pod restart: no. @group Availability and data
   */
  terminatedVmRetentionDays?: number;
  /** Restores the front-end from a backup. Default: none. @group Availability and data */
  restore?: Restore;
  /**
   * Makes the front-end a zone of a federation, whose zones share users, groups, ACLs and marketplaces. Default: a
   * standalone front-end. @group Availability and data
   */
  federation?: Federation;
  /** Prometheus metrics, alerting rules and a Grafana dashboard. Default: none. @group OpenNebula services */
  metrics?: Metrics;
  /**
   * Additional changes to OpenNebula's configuration files, applied in order after the component's changes.
   * @group OpenNebula services
   */
  settings?: Setting[];
  /**
   * Files and directories to add to /etc/one, such as a Sunstone view. `settings` can then edit them. Default: only the
   * packaged files. @group OpenNebula services
   */
  configFiles?: RemotesFile[];
  /**
   * Custom drivers, hooks and probes with their configuration files, or overrides of packaged ones such as
   * "tm/shared/clone". They are synced to the hosts. Default: only the packaged files. @group VMs and hosts
   */
  remotes?: RemotesFile[];
  /**
   * KVM hosts to manage. Once the front-end is ready, hosts are added, updated and removed to match this list. A new
   * host that hasn't authorized the front-end's SSH key stays pending, and `up` prints the command to run on it. A host
   * with running VMs is never removed: `up` fails and lists the VM IDs. If unset, OpenNebula's hosts are not managed.
   * An empty list removes the hosts that were listed before. Pod restart: no, except through the default of `hostname`.
   */
  hypervisors?: pulumi.Input<Hypervisor[]>;
  /**
   * How `up` sets up and enrolls `hypervisors`. Default: `up` fails if a host isn't monitored within 300 seconds. Pod
   * restart: no.
   */
  enrolment?: Enrolment;
  /**
   * VM high availability: restarts the VMs of a failed host on other hosts within seconds. Requires shared storage and
   * fencing, either a `powerControl` for each hypervisor or `recovery.lease`. Use `{}` to enable it with defaults.
   * Default: disabled, so VMs wait for their host to return. @group VMs and hosts
   */
  recovery?: Recovery;
  /**
   * Whether drivers and hooks forward oneadmin's SSH key to hosts, so that root on any host controls the whole cloud.
   * The image cache, `REPLICA_HOST`, backups to another SSH server, and custom drivers that hop between hosts need it.
   * Default: false. @group VMs and hosts
   */
  forwardSshKey?: boolean;
  /**
   * Whether the front-end accepts only monitoring data that is encrypted and authenticated with the host's own key. If
   * false, it also accepts data from custom senders, and from anyone else who reaches `monitorPort`. Default: true.
   * @group VMs and hosts
   */
  authenticateMonitoring?: boolean;
  /**
   * Whether to generate an RSA key with which custom senders encrypt monitoring data. Hosts encrypt it with their own
   * key. Default: false. Sets `NETWORK/PUBKEY` and `NETWORK/PRIKEY` in /etc/one/monitord.conf. @group VMs and hosts
   */
  encryptMonitoring?: boolean;
  /**
   * Resource limits for every container that doesn't set its own, including Jobs and the bundled database. The keys are
   * "cpu", "memory" and "ephemeral-storage", as in { cpu: "2", memory: "2Gi" }. If a container requests more, its
   * request becomes its limit. Required in a namespace with a ResourceQuota on limits. Default: none. @group Kubernetes
   */
  containerLimits?: Record<string, string>;
  /**
   * Minimum resource requests of every container, including Jobs, as in { cpu: "50m", memory: "64Mi" }. Required in a
   * namespace whose LimitRange has a minimum. Default: none. @group Kubernetes
   */
  containerRequests?: Record<string, string>;
  /** Additional volumes, variables, sidecars and annotations of the front-end's pods. Default: none. @group Kubernetes */
  pod?: PodExtras;
  /** Scheduling constraints for the pods. Default: any node. @group Kubernetes */
  scheduling?: Scheduling;
  /** Additional labels for all Kubernetes objects and pods. @group Kubernetes */
  labels?: Record<string, pulumi.Input<string>>;
  /** Additional annotations for all Kubernetes objects and pods. @group Kubernetes */
  annotations?: Record<string, pulumi.Input<string>>;
}
