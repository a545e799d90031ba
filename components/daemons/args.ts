import type * as k8s from "@pulumi/kubernetes";

/** How `up` handles the failure of a service or hypervisor. */
export const FailurePolicy = {
  /** `up` fails and reports the reason. */
  Fail: "fail",
  /** `up` continues. The reason appears in logs and events, and for a hypervisor in `hypervisorStates`. */
  Warn: "warn",
} as const;
export type FailurePolicy = (typeof FailurePolicy)[keyof typeof FailurePolicy];

// The types of the `services` input. They are spelled out because the Pulumi schema is generated from them, and their
// names are fixed because the SDKs export them. All other code says "daemon", since a Service and a Role are Kubernetes
// objects.

/** Settings of a service that can't be disabled. */
export interface Role {
  /** CPU and memory requests and limits of the container. Default: small requests and no limits. */
  resources?: k8s.types.input.core.v1.ResourceRequirements;
}

/** Settings of a service that can be disabled. */
export interface OptionalRole extends Role {
  /** Whether to run the service and expose its port. Default: true. */
  enabled?: boolean;
  /**
   * What happens if the service fails: "fail" or "warn". With "warn", the pod becomes ready without the service and
   * `up` continues. The service is restarted inside its container, and pod events report why it is down. Default:
   * "fail".
   */
  onFailure?: FailurePolicy;
}

/** Settings of oned, the core daemon. */
export interface CoreRole extends Role {
  /**
   * Log level: 0 (error), 1 (warning), 2 (info), 3 (debug), or 4 and 5 for more detail. Doesn't apply to monitord,
   * whose log is read during enrollment. Default: OpenNebula's level 3, or 2 with multiple `replicas`. Sets
   * `LOG/DEBUG_LEVEL` in /etc/one/oned.conf.
   */
  logLevel?: number;
}

/** Settings of a service that can be disabled and has a log level. */
export interface OptionalLoggingRole extends OptionalRole {
  /**
   * Log level: 0 (error), 1 (warning), 2 (info) or 3 (debug), and up to 5 for FireEdge. Default: OpenNebula's level, 2
   * or 3. Sets `:debug_level` in /etc/one/onehem-server.conf, `debug_level` in /etc/one/fireedge-server.conf, or
   * `:log/:level` in /etc/one/oneflow-server.conf and the equivalent files of OneGate, OneForm and OneKS.
   */
  logLevel?: number;
}

/** Settings of a service that is disabled by default. */
export interface AdditionalRole extends OptionalLoggingRole {
  /**
   * Whether to run the service and expose its port. If true, `image.build` also installs its package. Default: false.
   */
  enabled?: boolean;
}

/** All settings that an entry of `services` can have. */
export type DaemonArgs = OptionalLoggingRole;

/** Enables the OpenNebula services, and sets their resources and log levels. */
export interface Services {
  /** oned, the core daemon, including monitord, the scheduler and the drivers. */
  oned?: CoreRole;
  /** Hook Execution Manager, which runs user-defined hooks. */
  hem?: OptionalLoggingRole;
  /** FireEdge, which serves the Sunstone web interface. */
  fireedge?: OptionalLoggingRole;
  /** guacd, which provides VM consoles (VNC, SSH, RDP) in Sunstone. */
  guacd?: OptionalRole;
  /** OneFlow, which manages multi-VM services. */
  oneflow?: OptionalLoggingRole;
  /** OneGate, the API through which VMs query and report to OpenNebula. */
  onegate?: OptionalLoggingRole;
  /** OneForm, which provisions host clusters with Terraform and Ansible. Experimental. Requires OpenNebula 7.2 or later. */
  oneform?: AdditionalRole;
  /**
   * OneKS, which runs Kubernetes clusters on VMs. Experimental. Requires OpenNebula 7.4 or later, and `tproxy`, through
   * which those VMs reach OpenNebula.
   */
  oneks?: AdditionalRole;
  /** Proxy that terminates TLS for the other services. Runs only with TLS. */
  tls?: Role;
  /** The SSH server for disk image transfers and VM backups. */
  sshd?: Role;
}

/** Endpoints of the OpenNebula services, for clients of the external Service. Disabled services are omitted. */
export interface Endpoints {
  /** URL of the XML-RPC API, for `ONE_XMLRPC`. */
  xmlrpc: string;
  /** Host and port of the gRPC API. */
  grpc?: string;
  /** URL of the Sunstone web interface. */
  fireedge?: string;
  /** URL of the OneFlow API, for `ONEFLOW_URL`. */
  oneflow?: string;
  /** URL of the OneGate API. */
  onegate?: string;
  /** URL of the OneForm API, for `ONEFORM_URL`. */
  oneform?: string;
  /** URL of the OneKS API, for `oneks --server`. */
  oneks?: string;
  /** SSH URL for logging in as oneadmin. */
  ssh: string;
}
