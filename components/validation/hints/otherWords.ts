import {
  around,
  balancerAddress,
  because,
  otherLogin,
  ownObjects,
  publicUrl,
  textIn,
  type Group,
  type Place,
} from "./foreignValues";

const address = (value: unknown): Group | string =>
  balancerAddress(textIn(value, "ip", "address"), {});
const directory = (): string =>
  'write `login: { ldap: [{ hosts: [dc1.example.net], base: "dc=example,dc=net" }] }`.';
const secondFactor = (): Group => ({ ".enforceSecondFactor": true });
const letsEncrypt = (): Group => ({ ".issuer": { name: "letsencrypt", kind: "ClusterIssuer" } });
const elsewhere = (): string => "write another place, such as `volume: { size: 50Gi }`.";
const board = (value: unknown): Group => ({
  ".powerControl.redfish": `https://${textIn(value, "address", "host").replace(/^https?:\/\//, "")}`,
});

const proxy = (value: unknown): Group => {
  const host = textIn(value, "url", "http", "https", "host").replace(/^https?:\/\//, "");
  const port = typeof value === "object" ? textIn(value, "port") : "";
  return { "internetProxy.url": `http://${host}${port === "" ? "" : `:${port}`}` };
};

/** A group of Sunstone's web server, or its address. */
const webServer = (value: unknown): Group => {
  const address =
    typeof value === "object" ? textIn(value, "url", "host", "hostname", "domain") : "";
  return address === "" ? { "services.fireedge": value } : publicUrl(address);
};

const ofTerraform = because("nothing of Terraform is read here");
const byHost = because("OpenNebula asks the host itself");

/** Further words that people choose by themselves, in the form of `chartWords`. */
export const otherWords: Readonly<Record<string, Place>> = {
  fireedge: webServer,
  sunstone: webServer,
  frontend: around,
  "ingress.main": around,
  module: ofTerraform,
  source: ofTerraform,
  foreach: ofTerraform,
  vmcount: ownObjects,
  adminemail: because("OpenNebula sends no mail"),
  email: because("OpenNebula sends no mail"),
  locale: because("each user chooses a language in Sunstone"),
  language: because("each user chooses a language in Sunstone"),
  sshpublickey: because("`up` makes a key, and its public part is the output sshPublicKey"),
  scrape: () => ({ metrics: {} }),
  "services.scheduler": because("oned starts machines by itself"),
  "services.all": because("all run that most clouds need"),
  "database.ssl": because("OpenNebula has no such setting"),
  "database.tls": because("OpenNebula has no such setting"),
  "hypervisors.mac": byHost,
  "hypervisors.cpu": byHost,
  "hypervisors.cpus": byHost,
  "hypervisors.cores": byHost,
  "hypervisors.memory": byHost,
  "hypervisors.ram": byHost,
  "hypervisors.datastore": ownObjects,
  "hypervisors.labels": ownObjects,

  gui: publicUrl,
  ui: publicUrl,
  web: publicUrl,
  weburl: publicUrl,
  servername: publicUrl,
  ip: address,
  vip: address,
  externalip: address,
  publicip: address,
  metallb: address,
  nodeport: (value) => ({ "expose.type": "NodePort", "expose.nodePorts.ssh": value }),
  "expose.loadbalancer": (value) =>
    typeof value === "object" ? address(value) : { ".type": "LoadBalancer" },
  "ingress.url": publicUrl,
  "ingress.domain": publicUrl,
  "gateway.hostnames": publicUrl,
  "image.build.push": (value) =>
    value === false ? { ".skipPush": true } : "leave it out, since the image is pushed.",
  "tproxy.entries.port": ".servicePort",
  "tproxy.entries.address": ".remoteAddr",
  "tproxy.entries.host": ".remoteAddr",
  "tproxy.entries.targetport": ".remotePort",
  "backup.repository.sftp.password": because("the server lets a key in, `privateKey`"),
  "expose.service": ".type",
  "expose.ipaddress": (value) => ({
    ".annotations": { "metallb.io/loadBalancerIPs": textIn(value) },
  }),
  firewall: (value) => ({ "access.clientRanges": textIn(value, "allow") }),
  allowedcidrs: "access.clientRanges",
  whitelist: "access.clientRanges",
  "access.allow": ".clientRanges",
  proxy,

  "tls.provider": letsEncrypt,
  "tls.email": letsEncrypt,
  "tls.secretref": (value) => ({ ".certificateSecret": textIn(value, "name") }),
  "tls.hosts": ".names",
  "tls.domains": ".names",

  "storage.volume": ".existingClaim",
  "storage.existingvolume": ".existingClaim",
  "storage.backend": ".storageClass",
  "storage.keep": ".retain",
  "storage.delete": (value) => ({ ".retain": value === false }),
  "storage.images": ".datastores",
  imagestorage: "storage.datastores.size",

  "backup.to": () =>
    "write where they are to be, such as `repository: { volume: { size: 50Gi } }`.",
  "backup.s3bucket": ".repository.s3.bucket",
  "backup.repository.nfs": elsewhere,
  "backup.repository.local": elsewhere,
  "backup.repository.s3.key": ".accessKeyId",
  "backup.repository.s3.name": ".bucket",
  "backup.repository.s3.host": (value) => ({ ".endpoint": `https://${textIn(value)}` }),
  "backup.repository.sftp.username": ".user",
  "backup.repository.sftp.directory": ".path",
  "backup.repository.sftp.folder": ".path",
  "backup.hour": (value) => ({ ".schedule": `0 ${textIn(value)} * * *` }),
  "backup.days": ".retention.keepDaily",
  "backup.maxbackups": ".retention.keepLast",
  "backup.retention.count": ".keepLast",
  "backup.retention.number": ".keepLast",
  "backup.prune": because("`retention` says what is kept"),
  "backup.notify": because("Alertmanager tells people"),
  snapshots: () => ({ backup: {} }),
  backupvms: () => ({ vmBackup: {} }),
  fencing: "recovery",
  vmha: () => ({ recovery: {} }),
  hostfailure: () => ({ recovery: {} }),

  "login.twofactor": secondFactor,
  "login.mfa": secondFactor,
  "login.2fa": secondFactor,
  "login.google": otherLogin,
  "login.github": otherLogin,
  "login.ldap.servers": ".hosts",
  "login.ldap.dn": ".base",
  sso: "login",
  activedirectory: directory,

  "hypervisors.idrac": board,
  "hypervisors.ilo": board,
  "hypervisors.hostkey": ".sshHostKey",
  "hypervisors.hypervisor": ".vmDriver",
  "hypervisors.id": because("OpenNebula gives the numbers"),
};
