import { oned, sshAgent, sshd, tls, tlsPorts } from "./core";
import type { Daemon, DaemonConfiguration, DaemonPort } from "./daemon";
import { answers } from "./probes";

/** Path of Sunstone in FireEdge. */
export const sunstonePath = "/fireedge/sunstone";

/** OpenNebula's servers in Ruby, each of which has its API at one port and the same form of settings. */
function apiServer<Name extends "oneflow" | "onegate" | "oneform" | "oneks">(
  name: Name,
  port: Omit<DaemonPort, "name">,
  { fixed, keys }: Pick<DaemonConfiguration, "fixed" | "keys">,
) {
  return {
    name,
    key: name,
    requests: { cpu: "25m", memory: "64Mi" },
    configuration: {
      file: `/etc/one/${name}-server.conf`,
      log: { path: ":log/:level", most: 3 },
      fixed: { ...fixed, toOutput: [":log/:system"] },
      keys,
    },
    ports: [{ name, tls: {}, endpoint: { key: name }, ...port }],
    probes: answers(name, 20),
  } as const;
}

/**
 * The daemons that run as long as the pod. A new one is a record here, a script in docker/library/roles, and what Pulumi's
 * schema has of it in `interfaces`.
 */
const daemonTable = [
  oned,
  {
    name: "hem",
    key: "hem",
    requests: { cpu: "25m", memory: "64Mi" },
    configuration: {
      file: "/etc/one/onehem-server.conf",
      log: { path: ":debug_level", most: 3 },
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
    configuration: {
      file: "/etc/one/fireedge-server.conf",
      log: { path: "debug_level", most: 5 },
      fixed: {
        served: ["host", "port"],
        inThePod: [
          ...["one_xmlrpc", "oneflow_server", "subscriber_endpoint"],
          ...["guacd/host", "guacd/port"],
        ],
      },
      keys:
        "api_timeout auth auth_redirect cors debug_level default_zone endpoint guacd host id log " +
        "minimum_opennebula_expiration name one_xmlrpc oneflow_server oneform_server oneks_server port remote " +
        "session_expiration session_remember_expiration subscriber_endpoint truncate_max_length " +
        "TWO_FACTOR_AUTH_ISSUER",
    },
    ports: [
      {
        name: "fireedge",
        number: 2616,
        usedBy: "browsers: Sunstone",
        place: 3,
        tls: { place: 11 },
        endpoint: {
          key: "fireedge",
          address: (at, scheme) => `${scheme}://${at}${sunstonePath}`,
        },
      },
    ],
    probes: answers("fireedge", 30),
  },
  {
    name: "guacd",
    key: "guacd",
    requests: { cpu: "25m", memory: "32Mi" },
    needs: ["hosts"],
    ports: [],
    probes: {},
  },
  apiServer(
    "oneflow",
    { number: 2474, usedBy: "clients of multi-VM services", place: 4, tls: { place: 12 } },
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
  apiServer(
    "onegate",
    {
      number: 5030,
      usedBy: "virtual machines, by the transparent proxy",
      audience: "hypervisors",
      place: 5,
      tls: { place: 13 },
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
    ...apiServer(
      "oneform",
      { number: 13013, usedBy: "clients of provisions" },
      {
        fixed: { served: [":host", ":port"], inThePod: [":one_xmlrpc"] },
        keys: ":auth :core_auth :expire_delta :host :level :log :one_xmlrpc :onedeploy_tags :port :system :work_dir",
      },
    ),
    optIn: true,
    since: "7.2",
    lacks:
      "runs OneForm without Ansible and one-deploy, which OpenNebula's packages don't bring, so provisions fail at the configuration of their hosts; add both to an image of your own and name it in `image.reference`.",
  },
  {
    ...apiServer(
      "oneks",
      { number: 10780, usedBy: "clients of Kubernetes clusters" },
      {
        fixed: {
          served: [":server/:bind", ":server/:port"],
          inThePod: [":one_xmlrpc", ":subscriber_endpoint"],
        },
        keys:
          ":auth :base_name :bind :concurrency :core_auth :default_cooldown :environment :expire_delta :external_url " +
          ":k8s_timeout :kubeconfig_path :kubectl_path :level :log :one_xmlrpc :one_xmlrpc_tproxy :port :readiness " +
          ":retries :server :subscriber_endpoint :subscriber_timeout :system :timeout",
      },
    ),
    optIn: true,
    since: "7.4",
    proxied: ["onegate", "oned"],
  },
  tls,
  sshAgent,
  sshd,
] as const satisfies readonly Daemon[];

const plainPorts = daemonTable.flatMap(({ ports }): readonly DaemonPort[] => ports);

export type DaemonName = (typeof daemonTable)[number]["name"];

/** Every daemon, in the order of its containers. TLS has a port for each that asks for one. */
export const daemons: readonly Daemon<DaemonName>[] = daemonTable.map(
  (daemon: Daemon<DaemonName>) =>
    daemon.name === "tls" ? { ...daemon, ports: plainPorts.flatMap(tlsPorts) } : daemon,
);
