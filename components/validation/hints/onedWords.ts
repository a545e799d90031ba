import { because, fixedPorts, memberOf, textIn, type Group, type Place } from "./foreignValues";
import { settingsIn } from "./onedSettings";

const byPackage = because("this package sees to it");
const byCommands = because("OpenNebula's commands in the pod know it");
const byRestic = because("restic makes the backups, and encrypts them");
const byAlertmanager = because("Alertmanager tells people");

/** The database of OpenNebula's own file. Its login belongs into a Secret. */
const database = (value: unknown): Group | string => {
  if (!/mysql/i.test(textIn(value, "BACKEND", "backend"))) {
    return "leave it out, since SQLite is the one that is there by itself.";
  }
  const host = textIn(memberOf(value, "SERVER"));
  return host === "" || host === "localhost"
    ? { "database.bundled": {} }
    : { "database.host": host, "database.existingSecret": "one-database" };
};

const costs = (value: unknown): Group => {
  const all = ["cpu", "memory", "disk"].map((name) => {
    return [`showback.costs.${name}`, memberOf(value, `${name.toUpperCase()}_COST`)] as const;
  });
  return Object.fromEntries(all.filter(([, cost]) => cost !== undefined));
};

/** How often something is to be done, as a schedule. */
const often = (value: unknown): Group => {
  const [, amount = "1", unit = ""] = /^(?:every )?(\d*) ?([a-z]+)/i.exec(textIn(value)) ?? [];
  const forms = {
    m: `*/${amount} * * * *`,
    h: amount === "1" || amount === "" ? "@hourly" : `0 */${amount} * * *`,
    w: "@weekly",
  };
  const form = Object.entries(forms).find(([letter]) => unit.toLowerCase().startsWith(letter));
  return { ".schedule": /^month/i.test(unit) ? "@monthly" : (form?.[1] ?? "@daily") };
};

const powerControl = (): string =>
  "give each hypervisor its power control, such as `powerControl: { redfish: https://kvm1-bmc.example.net }`.";

/** Words of OpenNebula's own configuration, and further ones for what surrounds it, in the form of `chartWords`. */
export const onedWords: Readonly<Record<string, Place>> = {
  db: database,
  defaultcost: costs,
  "showback.costs.cpucost": ".cpu",
  "showback.costs.memorycost": ".memory",
  "showback.costs.diskcost": ".disk",
  onexmlrpc: byCommands,
  oneauth: byCommands,
  hosthook: () => ({ recovery: {} }),
  vmhook: () => "leave it out; hooks are made with OpenNebula's command `onehook`.",
  "oned.conf": (value) => ({ settings: settingsIn(value) }),
  "settings.attribute": ".path",
  "settings.parameter": ".path",
  "settings.option": ".path",
  "settings.content": () =>
    'write an entry for each attribute, such as `path: MAC_PREFIX` and `value: "02:00"`.',
  datastorelocation: because("the data volume lies there"),
  listenaddress: fixedPorts,
  grpcport: fixedPorts,
  immad: byPackage,
  hmmad: byPackage,
  log: (value) => ({ "services.oned.logLevel": textIn(value, "DEBUG_LEVEL", "level") || 3 }),
  loglevel: "services.oned.logLevel",
  debuglevel: "services.oned.logLevel",
  debug: () => ({ "services.oned.logLevel": 3 }),
  verbose: () => ({ "services.oned.logLevel": 3 }),
  "raft.heartbeat": byPackage,
  "recovery.fence": powerControl,
  "recovery.fencing": powerControl,
  "recovery.ipmi": powerControl,
  "recovery.hosthook": byPackage,

  "login.ad": () => 'write `ldap: [{ hosts: [dc1.example.net], base: "dc=example,dc=net" }]`.',
  "login.activedirectory": () =>
    'write `ldap: [{ hosts: [dc1.example.net], base: "dc=example,dc=net" }]`.',
  "login.method": because("`ldap` or `saml` says it"),
  "login.driver": because("`ldap` or `saml` says it"),
  "login.ldap.ssl": () => ({ ".encryption": "simple_tls" }),
  "login.ldap.tls": () => ({ ".encryption": "simple_tls" }),
  "login.ldap.starttls": () => ({ ".encryption": "start_tls" }),
  oneadmin: (value) => ({ "credentials.oneadminPassword": textIn(value, "password") }),

  "backup.interval": often,
  "backup.frequency": often,
  "backup.every": often,
  "vmbackup.interval": often,
  "vmbackup.frequency": often,
  "backup.encryption": byRestic,
  "backup.provider": byRestic,
  "backup.tool": byRestic,
  "backup.type": byRestic,
  "backup.velero": byRestic,
  "backup.restic": byRestic,
  "backup.encryptionkey": ".password",
  "backup.passphrase": ".password",
  "backup.repository.gcs": (value) => ({
    ".s3.bucket": textIn(value, "bucket"),
    ".s3.endpoint": "https://storage.googleapis.com",
  }),
  "backup.repository.azure": () => "write another place, such as `volume: { size: 50Gi }`.",
  "vmbackup.retention": (value) => ({
    ".keepLast": Number(/\d+/.exec(JSON.stringify(value))?.[0] ?? 7),
  }),
  "vmbackup.vms": because("all machines are backed up"),
  "vmbackup.datastore": because("`up` makes one"),
  "metrics.alerts.slack": byAlertmanager,
  "metrics.alerts.email": byAlertmanager,
  alertmanager: byAlertmanager,

  "restore.date": ".snapshot",
  "restore.time": ".snapshot",
  ssl: () => ({ "tls.selfSigned": {} }),
  https: () => ({ "tls.selfSigned": {} }),
  "tls.acme": () => ({ ".issuer": { name: "letsencrypt", kind: "ClusterIssuer" } }),
  "expose.sourceranges": ".loadBalancerSourceRanges",
  "expose.internal": () =>
    'write the annotation by which your cloud is asked for it, such as `annotations: { service.beta.kubernetes.io/azure-load-balancer-internal: "true" }`.',
  "ingress.path": because("Sunstone's pages have one path"),
  "ingress.paths": because("Sunstone's pages have one path"),
  "ingress.rules": (value) => ({ publicUrl: `https://${textIn(value, "host")}` }),
  license: () => "leave it out; packages of the Enterprise Edition have an address of their own.",
  enterprise: () =>
    "leave it out; packages of the Enterprise Edition have an address of their own.",
  edition: because("the packages decide it"),
  upgrade: because("a new `version` is an upgrade"),
  autoupgrade: because("a new `version` is an upgrade"),
};
