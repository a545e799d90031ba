import {
  buildHealthProbe,
  buildPortProbes,
  type Daemon,
  type DaemonConfiguration,
  type DaemonPort,
  startupTiming,
} from "./definition";

// The daemons that can't be disabled, and the TLS proxy.

export const defaultMonitorPort = 4124;

/** Startup probe timing for oned: up to six hours, because a database schema upgrade must not be interrupted. */
const schemaUpgradeTiming = { ...startupTiming, failureThreshold: 6 * 3600 };

const oned = {
  name: "oned",
  key: "oned",
  requests: { cpu: "250m", memory: "768Mi" },
  configuration: { file: "/etc/one/oned.conf", log: { path: "LOG/DEBUG_LEVEL", max: 5 } },
  needs: ["database", "uploads"],
  ports: [
    {
      name: "oned",
      number: 2633,
      usedBy: "XML-RPC clients: CLI, Sunstone, tools",
      order: 1,
      tls: { order: 9, speaks: "xml-rpc" },
      endpoint: { key: "xmlrpc", address: (at, scheme) => `${scheme}://${at}/RPC2` },
    },
    {
      name: "grpc",
      number: 2634,
      usedBy: "gRPC clients",
      order: 2,
      tls: { order: 10, speaks: "h2" },
      since: "7.2",
      endpoint: { key: "grpc", address: (at) => at },
    },
    {
      name: "monitord-tcp",
      number: defaultMonitorPort,
      usedBy: "hypervisors: VM state changes",
      audience: "hypervisors",
      order: 6,
      monitoring: true,
    },
    {
      name: "monitord-udp",
      number: defaultMonitorPort,
      protocol: "UDP",
      usedBy: "hypervisors: metrics and beacons",
      audience: "hypervisors",
      order: 7,
      monitoring: true,
    },
  ],
  probes: {
    startupProbe: buildHealthProbe("oned", schemaUpgradeTiming),
    // oned keeps running but stops responding if its database is down. The readiness probe detects this within 30 s.
    readinessProbe: buildHealthProbe("oned", { periodSeconds: 10, failureThreshold: 2 }),
    // A hung oned ignores SIGTERM, so keep the grace period short.
    livenessProbe: buildHealthProbe("oned-lives", {
      periodSeconds: 20,
      failureThreshold: 6,
      terminationGracePeriodSeconds: 20,
    }),
  },
} as const satisfies Daemon;

/** The TLS proxy. OpenNebula's daemons don't support TLS themselves. */
const tls = {
  name: "tls",
  key: "tls",
  runsWith: "tls",
  requests: { cpu: "25m", memory: "64Mi" },
  ports: [],
  probes: buildPortProbes("tls", 20),
} as const satisfies Daemon;

/**
 * sshd has no probes. It starts within a second, long before oned needs it. A startup probe would delay oned by two
 * seconds, and each probe connection would add two lines to the log.
 */
const sshd = {
  name: "sshd",
  key: "sshd",
  sidecar: true,
  requests: { cpu: "60m", memory: "48Mi" },
  needs: ["hostKey"],
  ports: [
    {
      name: "ssh",
      number: 22,
      usedBy: "hypervisors: images",
      audience: "hypervisors",
      order: 8,
      endpoint: { key: "ssh", address: (at) => `ssh://oneadmin@${at}` },
    },
  ],
  probes: {},
} as const satisfies Daemon;

/** Returns the TLS port in front of a plain port, or an empty list if the port has no TLS variant. */
function getTlsPorts({ name, number, tls, audience, since }: DaemonPort): DaemonPort[] {
  if (tls === undefined) return [];
  const usedBy = `the clients of ${name}, with \`tls\``;
  const port = { name: `${name}-tls`, number: number + 10_000, usedBy, audience, since };
  return [{ ...port, secures: name, ...tls }];
}

export const sunstonePath = "/fireedge/sunstone";

/** Defines one of OpenNebula's Ruby API servers, which all have a single port and the same configuration layout. */
function defineApiServer<Name extends "oneflow" | "onegate" | "oneform" | "oneks">(
  name: Name,
  port: Omit<DaemonPort, "name">,
  { fixed, keys }: Pick<DaemonConfiguration, "fixed" | "keys">,
) {
  // OneForm and OneKS keep state in the home directory, and log in to hosts and VMs.
  const isConfined = name === "oneflow" || name === "onegate";
  const etc = [`${name}-server.conf`, ...(name === "onegate" ? ["onegate.pem"] : [])];
  return {
    ...(isConfined && { confinement: { home: [`.one/${name}_auth`], etc } }),
    name,
    key: name,
    // OneFlow's memory grows with the VM events that it receives, even without a service.
    requests: { cpu: "25m", memory: name === "oneflow" ? "128Mi" : "64Mi" },
    configuration: {
      file: `/etc/one/${name}-server.conf`,
      log: { path: ":log/:level", max: 3 },
      fixed: { ...fixed, toOutput: [":log/:system"] },
      keys,
    },
    ports: [{ name, tls: {}, endpoint: { key: name }, ...port }],
    probes: buildPortProbes(name, 20),
  } as const;
}

/**
 * The long-running daemons of the pod. To add one, define it here, add a script in docker/library/roles, and add its
 * inputs and endpoint to `Services` and `Endpoints`.
 */
const daemonTable = [
  oned,
  {
    name: "hem",
    key: "hem",
    requests: { cpu: "25m", memory: "64Mi" },
    configuration: {
      file: "/etc/one/onehem-server.conf",
      log: { path: ":debug_level", max: 3 },
      fixed: { inThePod: [":subscriber_endpoint", ":replier_endpoint"] },
      keys: ":concurrency :debug_level :hook_base_path :remote_hook_base_path :replier_endpoint :subscriber_endpoint",
    },
    ports: [],
    probes: {},
  },
  {
    name: "fireedge",
    key: "fireedge",
    requests: { cpu: "50m", memory: "384Mi" },
    needs: ["broker", "probes", "nodeUploads", "uploads"],
    confinement: {
      // FireEdge starts as soon as it has its login.
      home: [".opennebula-kubernetes/zone", ".one/fireedge_key", ".one/sunstone_auth"],
      etc: ["cli", "fireedge", "fireedge-server.conf", "vmm_exec"],
    },
    configuration: {
      file: "/etc/one/fireedge-server.conf",
      log: { path: "debug_level", max: 5 },
      fixed: {
        served: ["host", "port"],
        inThePod: [
          "one_xmlrpc",
          "oneflow_server",
          "subscriber_endpoint",
          "guacd/host",
          "guacd/port",
        ],
      },
      keys:
        "api_timeout auth auth_redirect cors debug_level default_zone endpoint guacamole guacd host id log " +
        "minimum_opennebula_expiration name one_xmlrpc oneflow_server oneform_server oneks_server port remote " +
        "session_expiration session_remember_expiration subscriber_endpoint truncate_max_length " +
        "TWO_FACTOR_AUTH_ISSUER",
    },
    ports: [
      {
        name: "fireedge",
        number: 2616,
        usedBy: "browsers: Sunstone",
        order: 3,
        tls: { order: 11 },
        endpoint: {
          key: "fireedge",
          address: (hostAndPort, scheme) => `${scheme}://${hostAndPort}${sunstonePath}`,
        },
      },
    ],
    probes: buildPortProbes("fireedge", 30),
  },
  {
    name: "guacd",
    key: "guacd",
    requests: { cpu: "25m", memory: "32Mi" },
    confinement: {},
    ports: [],
    probes: {},
  },
  defineApiServer(
    "oneflow",
    { number: 2474, usedBy: "clients of multi-VM services", order: 4, tls: { order: 12 } },
    {
      fixed: {
        served: [":host", ":port"],
        inThePod: [":one_xmlrpc", ":subscriber_endpoint"],
      },
      keys:
        ":action_number :action_period :autoscaler_interval :concurrency :core_auth :default_cooldown :force_deletion " +
        ":host :level :log :one_xmlrpc :page_size :port :retries :shutdown_action :subscriber_endpoint :system " +
        ":vm_name_template :vn_name_template :wait_timeout",
    },
  ),
  defineApiServer(
    "onegate",
    {
      number: 5030,
      usedBy: "virtual machines, by the transparent proxy",
      audience: "hypervisors",
      order: 5,
      tls: { order: 13 },
    },
    {
      fixed: {
        served: [":host", ":port", ":server/:bind", ":server/:port"],
        inThePod: [":one_xmlrpc", ":oneflow_server"],
      },
      keys:
        ":action_by_id :auth :bind :change_cardinality :core_auth :host :level :log :one_xmlrpc :oneflow_server " +
        ":permissions :port :restricted_actions :restricted_attrs :server :service :show :show_by_id :ssl_server " +
        ":system :update :update_by_id :vm :vnet :vnet_template_attributes :vrouter",
    },
  ),
  {
    ...defineApiServer(
      "oneform",
      { number: 13013, usedBy: "clients of provisions" },
      {
        fixed: {
          served: [":host", ":port", ":server/:bind", ":server/:port"],
          inThePod: [":one_xmlrpc"],
        },
        keys:
          ":auth :bind :cancel_grace :command_timeout :concurrency :core_auth :ee_token :environment :expire_delta :host " +
          ":host_authorization :level :log :one_xmlrpc :onedeploy_tags :permitted_hosts :port :server :shutdown_timeout " +
          ":system :work_dir",
      },
    ),
    optIn: true,
    since: "7.2",
    warning:
      "runs OneForm without Ansible and one-deploy, which OpenNebula's packages don't include, so provisions fail when they configure their hosts. Add both to a custom image and set `image.reference`.",
  },
  {
    ...defineApiServer(
      "oneks",
      { number: 10780, usedBy: "clients of Kubernetes clusters" },
      {
        fixed: {
          served: [":server/:bind", ":server/:port"],
          inThePod: [":one_xmlrpc", ":subscriber_endpoint"],
        },
        keys:
          ":appliance_auto_import :auth :base_name :bind :chart_repo :chart_version :concurrency :core_auth " +
          ":default_cooldown :endpoint :environment :expire_delta :external_url :k8s_timeout :kubeconfig_path " +
          ":kubectl_path :level :log :monitor :one_xmlrpc :one_xmlrpc_tproxy :port :readiness " +
          ":retries :server :subscriber_endpoint :subscriber_timeout :system :timeout",
      },
    ),
    optIn: true,
    since: "7.4",
    proxied: ["onegate", "oned"],
  },
  tls,
  sshd,
] as const satisfies readonly Daemon[];

const plainPorts = daemonTable.flatMap(({ ports }): readonly DaemonPort[] => ports);

export type DaemonName = (typeof daemonTable)[number]["name"];

/** All daemons, in container order. The TLS proxy gets a port for each port that declares `tls`. */
export const daemons: readonly Daemon<DaemonName>[] = daemonTable.map(
  (daemon: Daemon<DaemonName>) =>
    daemon.name === "tls" ? { ...daemon, ports: plainPorts.flatMap(getTlsPorts) } : daemon,
);
