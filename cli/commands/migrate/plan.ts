// Derives the inputs of an equivalent front-end from the source's inventory.
import { createHash } from "node:crypto";
import { isIP } from "node:net";
import type { OpenNebulaArgs } from "../../../components/args";
import type { Services } from "../../../components/daemons";
import type { ExtraVolume } from "../../../components/extras";
import type { Federation } from "../../../components/federation";
import type { Hypervisor } from "../../../components/hypervisors";
import { isAtLeast } from "../../../components/util";
import { hostNameRule } from "../../../components/validation";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import type { Draft } from "../../lib/pulumi/inputDraft";
import { tryOrUndefined } from "../../lib/util/errors";
import { formatCount, formatShortList } from "../../lib/util/format";
import {
  type CarriedFile,
  ConfigurationPlan,
  onedConfPath,
  planProxy,
  readChangedFile,
} from "./configuration";
import { type DatastorePlan, planDatastores } from "./datastores";
import { reportDependencies } from "./dependencies";
import { getOnedValue, type OnedConf, parseOnedConf } from "./differences";
import type { Inventory, SourceHost } from "./inventory";
import { type Finding, Report } from "./report";

/** What the user has decided. */
export interface Choices {
  /** OpenNebula version of the new front-end. */
  readonly version: string;
  readonly accepted: readonly string[];
  /** PVC names by datastore ID. */
  readonly claims: Readonly<Record<string, string>>;
}

export interface Plan {
  readonly findings: readonly Finding[];
  /** Inputs that follow from the source. A setting with `secret: true` still has its plain value. */
  readonly inputs: FrontEndInputs;
  /** Inputs that the user may have chosen differently. */
  readonly defaults: FrontEndInputs;
  readonly files: readonly CarriedFile[];
  readonly datastores: DatastorePlan;
  /** Addresses of the Raft servers, the inspected one first, because a floating IP ends with the cutover. Empty for a single server. */
  readonly servers: readonly string[];
  /** Changes if the inputs or the credentials do. */
  readonly digest: string;
}

export function getSeries(version: string): string {
  return version.split(".").slice(0, 2).join(".");
}

export function planMigration(inventory: Inventory, { version, accepted, claims }: Choices): Plan {
  const report = new Report(accepted);
  const conf = parseOnedConf(readChangedFile(inventory, onedConfPath));
  checkVersions(inventory, version, report);
  checkHome(inventory, conf, report);
  const configuration = new ConfigurationPlan(
    report,
    getSeries(version) !== getSeries(inventory.version),
  );
  configuration.addFiles(inventory);
  const { settings } = configuration;
  const datastores = planDatastores(inventory, claims, report);
  const volumes = datastores.shared.map(({ id, claim }): Draft<ExtraVolume> => ({
    name: `datastore-${id}`,
    mountPath: `/var/lib/one/datastores/${id}`,
    existingClaim: claim,
  }));
  const [tproxy, federation] = [
    planProxy(inventory, report),
    planFederation(inventory, conf, report),
  ];
  const inputs: Draft<OpenNebulaArgs> = {
    hypervisors: inventory.hosts.flatMap((host) => planHost(host, report)),
    settings,
  };
  if (volumes.length > 0) inputs.pod = { volumes };
  if (tproxy) inputs.tproxy = tproxy;
  if (federation) inputs.federation = federation;
  const files = configuration.fitFiles(inputs);
  checkHooks(inventory, report);
  checkEncoding(inventory, conf, report);
  reportDependencies(inventory, report);
  reportAddresses(inventory, tproxy?.onegate === true, report);
  const servers = planServers(inventory, conf, datastores, report);
  const subject = [inputs, files, datastores.shared, servers, inventory.login, inventory.version];
  const digest = createHash("sha256").update(JSON.stringify(subject)).digest("hex");
  const defaults = planDefaults(inventory, version, datastores, report);
  return { findings: report.findings, inputs, defaults, files, datastores, servers, digest };
}

function checkVersions(inventory: Inventory, target: string, report: Report): void {
  const { version, wildVms, removedNetworks } = inventory;
  if (!isAtLeast(version, "6.10")) {
    report.add(
      "fatal",
      "version",
      `OpenNebula ${version} is too old. Upgrade the source to 6.10 first.`,
    );
  } else if (!isAtLeast(target.split(".").length > 2 ? target : `${target}.999`, version)) {
    report.add(
      "fatal",
      "version",
      `the source has OpenNebula ${version}, which is newer than ${target}. Raise \`version\`.`,
    );
  } else if (getSeries(target) !== getSeries(version)) {
    const text = `the database is upgraded from ${version} to ${target}, so later changes can't go back. Set \`enrolment.login\` to upgrade the hosts' packages too.`;
    report.add("changed", "version", text);
  }
  if (isAtLeast(version, "7.0")) return;
  const hosts = inventory.hosts.filter(({ vmDriver }) =>
    /^(vcenter|lxd|firecracker)$/.test(vmDriver),
  );
  const removals = [
    [
      "removed-hosts",
      hosts.map(({ name }) => name),
      "OpenNebula 7.0 has no vCenter, LXD or Firecracker driver, so it can't manage the hosts",
    ],
    [
      "removed-networks",
      removedNetworks,
      "OpenNebula 7.0 has no ebtables or vCenter driver for the networks",
    ],
    [
      "wild-vms",
      wildVms,
      "OpenNebula 7.0 sets imported VMs to DONE, and leaves them running unmanaged: VMs",
    ],
  ] as const;
  for (const [name, objects, text] of removals) {
    if (objects.length === 0) continue;
    report.add(
      "blocking",
      name,
      `${text} ${formatShortList(objects.map(String))}. Replace them first, or accept.`,
    );
  }
}

function checkHome({ login }: Inventory, conf: OnedConf, report: Report): void {
  if (!login.isValid) {
    report.add(
      "fatal",
      "password",
      "/var/lib/one/.one/one_auth doesn't have oneadmin's password. Write oneadmin:PASSWORD to it.",
    );
  }
  if (!login.hasKey) {
    report.add(
      "fatal",
      "ssh-key",
      "oneadmin has no usable id_rsa, id_ed25519 or id_ecdsa in /var/lib/one/.ssh. Make the key readable for oneadmin, and remove any passphrase with `ssh-keygen -p`.",
    );
  }
  report.add(
    "carried",
    "credentials",
    "one_key, the passwords, oneadmin's SSH keys and configuration, and its authorized keys.",
  );
  const location = getOnedValue(conf, "DATASTORE_LOCATION") ?? "/var/lib/one/datastores";
  if (location.replaceAll(/\/+/g, "/").replace(/\/$/, "") !== "/var/lib/one/datastores") {
    const text = `DATASTORE_LOCATION is ${location}, but the pod and its hosts use /var/lib/one/datastores. Link that path to yours on every server, and update the images' SOURCE.`;
    report.add("fatal", "datastore-location", text);
  }
}

// The new oned connects with the tables' character set, so the server no longer converts their text.
function checkEncoding({ database }: Inventory, conf: OnedConf, report: Report): void {
  const encoding = getOnedValue(conf, "DB", "ENCODING")?.toLowerCase() ?? "";
  if (encoding === "") return;
  const name = `setting:${onedConfPath}:DB/ENCODING`;
  const others = database.characterSets.filter(
    (each) => each.replace(/mb\d$/, "") !== encoding.replace(/mb\d$/, ""),
  );
  if (others.length === 0) {
    report.add("carried", name, "follows from the tables, which keep their character set.");
    return;
  }
  const text = `is ${encoding}, but tables use ${others.join(" and ")}, so non-ASCII text would be garbled. Run ALTER TABLE NAME CONVERT TO CHARACTER SET ${encoding} for each table. Accept only if all text is ASCII.`;
  report.add("blocking", name, text);
}

function planHost(host: SourceHost, report: Report): Draft<Hypervisor>[] {
  const { name, target, imDriver, vmDriver, cluster, port } = host;
  const subject = `host:${name}`;
  if (/^(127\.|::1$)/.test(host.address)) {
    report.add(
      "fatal",
      subject,
      "is the source's own loopback address. Rename it to the server's address with `onehost rename`.",
    );
    return [];
  }
  if (hostNameRule(name) !== undefined || /^(vcenter|lxd|firecracker|dummy)$/.test(vmDriver)) {
    report.add(
      "changed",
      subject,
      "stays in OpenNebula, but `hypervisors` can't list its name or driver.",
    );
    return [];
  }
  // The pod has neither the source's /etc/hosts nor its search domains.
  const isResolvable = isIP(target) !== 0 || (target.includes(".") && !host.isInHostsFile);
  const address = isResolvable ? target : host.address;
  if (address === "") {
    report.add("changed", subject, "doesn't resolve on the source. Set its `address`.");
  } else report.add("carried", subject, `keeps its name, and is reached at ${address}.`);
  const entry: Draft<Hypervisor> = { name };
  if (address !== "" && address !== name.toLowerCase()) entry.address = address;
  if (port !== 22) entry.sshPort = port;
  return [{ ...entry, imDriver, vmDriver, cluster }];
}

function checkHooks({ hooks }: Inventory, report: Report): void {
  for (const { name, command, remote } of hooks) {
    const isRemote = remote.toUpperCase() === "YES";
    if (isRemote || !command.startsWith("/") || command.startsWith("/var/lib/one/remotes/")) {
      report.add("carried", `hook:${name}`, `runs ${command}.`);
    } else {
      const text = `runs ${command}, which the pod may lack. Move the script to /var/lib/one/remotes/hooks, and run \`onehook update\`.`;
      report.add("blocking", `hook:${name}`, text);
    }
  }
}

function reportAddresses({ onegateVms }: Inventory, hasProxy: boolean, report: Report): void {
  report.add(
    "changed",
    "address",
    "the front-end gets a new address and SSH host key, which the hosts learn. Point your DNS name or your clients to it.",
  );
  if (onegateVms === 0 || hasProxy) return;
  const text = `the new OneGate URL is written into the context of ${formatCount(onegateVms, "VM")}. Those guests then run their contextualization again, without a reboot.`;
  report.add("changed", "onegate", text);
}

function getOwnZone({ zones }: Inventory, conf: OnedConf) {
  return zones.find(({ id }) => id === Number(getOnedValue(conf, "FEDERATION", "ZONE_ID") ?? 0));
}

function planFederation(
  inventory: Inventory,
  conf: OnedConf,
  report: Report,
): Draft<Federation> | undefined {
  const mode = (getOnedValue(conf, "FEDERATION", "MODE") ?? "standalone").toLowerCase();
  if (mode === "standalone") return undefined;
  if (mode !== "master" && mode !== "slave") {
    report.add(
      "fatal",
      "federation",
      "the source is a cache server, which stores no data. Migrate its zone instead.",
    );
    return undefined;
  }
  const step =
    mode === "master"
      ? "set this zone's ENDPOINT with `onezone update`, and give the other zones the new address"
      : "restart the master's oned, so that it uses this zone's new address";
  report.add(
    "blocking",
    "federation",
    `the source is a federation's ${mode}. Replication stops at the cutover, until you ${step}.`,
  );
  const master = getOnedValue(conf, "FEDERATION", "MASTER_ONED") ?? "";
  return mode === "master"
    ? { mode }
    : { mode, master, zone: getOwnZone(inventory, conf)?.name ?? "" };
}

function planServers(
  inventory: Inventory,
  conf: OnedConf,
  { copied }: DatastorePlan,
  report: Report,
): string[] {
  const own = Number(getOnedValue(conf, "FEDERATION", "SERVER_ID"));
  const servers = [...(getOwnZone(inventory, conf)?.servers ?? [])]
    .sort((a, b) => Number(b.id === own) - Number(a.id === own))
    .map(({ endpoint }) => tryOrUndefined(() => new URL(endpoint).hostname) ?? endpoint);
  if (servers.length === 0) return [];
  const text = `the cutover stops ${servers.join(", ")}, and starts one pod. Their Raft hooks and floating IP are dropped. Set \`replicas: 3\` afterward.`;
  report.add("changed", "raft", text);
  if (copied.some(({ isEmpty }) => !isEmpty)) {
    report.add(
      "blocking",
      "raft-images",
      "the servers don't share all datastores, so only the images of the inspected server are copied. Inspect the server that has them, and accept.",
    );
  }
  return servers;
}

function planDefaults(
  inventory: Inventory,
  version: string,
  { copied }: DatastorePlan,
  report: Report,
): FrontEndInputs {
  const { database, daemons } = inventory;
  const isMysql = database.backend === "mysql";
  // An upgrade and a restore each keep a copy of the database.
  const toSize = (bytes: number, spare: number) => `${Math.ceil(bytes / 2 ** 30) + spare}Gi`;
  const imageBytes = copied.reduce((sum, { bytes }) => sum + bytes, 0);
  if (isMysql) {
    report.add(
      "changed",
      "database",
      "is copied, with its character set, to a bundled MariaDB server, unless you set `database` to a new, empty one.",
    );
  } else report.add("carried", "database", "SQLite, with its IDs.");
  const defaults: Draft<OpenNebulaArgs> = {
    version,
    expose: { type: "LoadBalancer" },
    storage: { size: toSize(1.5 * imageBytes + 4 * database.bytes, 20) },
  };
  if (isMysql) defaults.database = { bundled: { size: toSize(4 * database.bytes, 10) } };
  const services: Draft<Services> = {};
  if (daemons.includes("oneform")) services.oneform = { enabled: true };
  if (daemons.includes("oneks")) services.oneks = { enabled: true };
  if (Object.keys(services).length > 0) defaults.services = services;
  return defaults;
}
