import {
  around,
  because,
  memberOf,
  needless,
  ownClaim,
  ownObjects,
  ownSettings,
  textIn,
  type Group,
  type Place,
} from "./foreignValues";
import { settingsIn } from "./onedSettings";

const byKubernetes = because("Kubernetes and `up` do that");
const byClass = because("the storage class decides it");
const byUp = because("`up` makes what is needed");
const ownFile = because("the image is built from this package's own Dockerfile");
const kept = because("only `destroy` deletes a front-end, and its volumes stay even then");

const firstLogin = (): string =>
  "leave it out, since the front-end has a key of its own; for its first login, write `enrolment: { login: { user: root, privateKey: … } }`.";

const ownAddress = (): string =>
  "give each hypervisor its address, such as `hypervisors: [{ name: kvm1, address: 192.0.2.21 }]`.";

const inFile = (key: string) => (value: unknown) =>
  `write \`kubernetes:${key}: ${textIn(value) || "staging"}\` into the stack's file, since Pulumi chooses the cluster.`;

/** Limits in the words of Docker Compose, whose 4g are 4Gi. */
function limits(processors: unknown, memory: unknown): Group {
  const size = textIn(memory).replace(/([kmg])b?$/i, (_, unit: string) =>
    unit.toLowerCase() === "k" ? "Ki" : `${unit.toUpperCase()}i`,
  );
  return {
    ...(textIn(processors) && { "containerLimits.cpu": textIn(processors) }),
    ...(size && { "containerLimits.memory": size }),
  };
}

const deploy = (value: unknown): Group | string => {
  const replicas = memberOf(value, "replicas");
  if (replicas !== undefined) return { replicas };
  const most = memberOf(memberOf(value, "resources"), "limits");
  const found = limits(memberOf(most, "cpus"), memberOf(most, "memory"));
  return Object.keys(found).length > 0 ? found : byKubernetes();
};

const environment = (value: unknown): Group | string => {
  const zone = memberOf(value, "TZ") ?? /\bTZ=([\w/]+)/.exec(textIn(value))?.[1];
  return typeof zone === "string" ? { timeZone: zone } : ownSettings();
};

/** What Docker Compose starts is one image here. */
const composed = (value: unknown): Group | string => {
  const found = textIn(memberOf(value, "image"));
  return found === "" ? "leave it out." : { "image.reference": found };
};

/** The kind of a database only matters where nothing else says which one. */
const engine = (_: unknown, group: Group): Group | string => {
  const all = Object.values(group).map((one) => textIn(one));
  if (all.some((one) => /^(postgres|pg|oracle|mssql|mongo)/i.test(one))) {
    return "leave it out, and give a server with MariaDB or MySQL, since OpenNebula takes no other.";
  }
  if (all.some((one) => /sqlite/i.test(one))) {
    return "leave out `database`, since SQLite is the one that is there by itself.";
  }
  return Object.keys(group).length > 1
    ? "leave it out, since MySQL and MariaDB are the same here."
    : { ".bundled": {} };
};

/** Words of Docker Compose, Terraform and Kubernetes' own objects, in the form of `chartWords`. */
export const composeWords: Readonly<Record<string, Place>> = {
  environment,
  envfile: ownSettings,
  "*.environment": ownSettings,
  "*.env": ownSettings,
  restart: byKubernetes,
  "*.restart": byKubernetes,
  dependson: byKubernetes,
  command: byKubernetes,
  entrypoint: byKubernetes,
  healthcheck: byKubernetes,
  containername: byKubernetes,
  logging: because("`kubectl logs` shows all that the pods write"),
  networkmode: () => ({ "expose.hostNetwork": true }),
  hostnetwork: () => ({ "expose.hostNetwork": true }),
  deploy,
  memlimit: (value) => limits("", value),
  memory: (value) => limits("", value),
  cpus: (value) => limits(value, ""),
  cpu: (value) => limits(value, ""),
  secrets: byUp,
  secret: byUp,
  existingsecret: byUp,
  "services.opennebula": composed,
  "services.one": composed,
  "services.frontend": composed,
  "*.image": because("all programs of OpenNebula are in one image, `image.reference`"),
  "*.replicas": because("`replicas` of the whole front-end counts"),
  "image.build.context": ownFile,
  "image.build.dockerfile": ownFile,
  "image.build.args": ownFile,
  "image.build.tag": because("`version` decides it"),
  privileged: needless,
  capadd: needless,
  devices: needless,
  tmpfs: needless,
  ulimits: needless,
  user: needless,
  stopgraceperiod: needless,
  volumepermissions: needless,
  pdb: needless,
  wait: needless,
  atomic: needless,
  timeouts: needless,
  sidecars: needless,
  extracontainers: needless,
  extravolumes: needless,
  extravolumemounts: needless,
  hostaliases: ownAddress,
  extrahosts: ownAddress,
  domainname: ownAddress,
  dns: because("pods ask the cluster's own servers"),

  all: around,
  controller: around,
  statefulset: around,
  deployment: around,
  values: around,
  set: around,
  opennebula: around,
  customconfig: (value) => ({ settings: settingsIn(value) }),
  onedconf: (value) => ({ settings: settingsIn(value) }),
  existingconfigmap: ownSettings,

  count: "replicas",
  instancecount: "replicas",
  nodecount: "replicas",
  desiredcount: "replicas",
  size: "storage.size",
  region: because("the cluster is where it is"),
  zone: because("the cluster is where it is"),
  tags: "labels",
  lifecycle: kept,
  preventdestroy: kept,
  deletionprotection: kept,
  provider: inFile("context"),
  providers: inFile("context"),
  cluster: inFile("context"),
  context: inFile("context"),
  kubecontext: inFile("context"),
  kubeconfig: inFile("kubeconfig"),
  configpath: inFile("kubeconfig"),

  "storage.data": (value) => {
    const storageClass = textIn(value, "storageClass", "storageClassName");
    const size = textIn(value, "size");
    return {
      ...(size && { ".size": size }),
      ...(storageClass && { ".storageClass": storageClass }),
    };
  },
  "storage.sizegb": (value) => ({ ".size": `${textIn(value)}Gi` }),
  "storage.sizegib": (value) => ({ ".size": `${textIn(value)}Gi` }),
  "storage.volumesize": ".size",
  "storage.capacity": ".size",
  "storage.disk": ".size",
  "storage.disksize": ".size",
  "storage.type": ".storageClass",
  "storage.volumetype": ".storageClass",
  "storage.iops": byClass,
  "storage.throughput": byClass,
  "storage.encrypted": byClass,
  "storage.reclaimpolicy": byClass,
  "storage.datastores.nfs": ownClaim,
  "storage.enabled": because("there is always a volume"),

  "database.bundled.storage": (value) => ({ ".size": textIn(value, "size") }),
  "database.bundled.image": ".reference",
  "database.bundled.password": byUp,
  "database.bundled.user": byUp,
  "database.bundled.database": byUp,
  "database.bundled.replicas": because("there is one server, of which `backup` has all data"),
  "credentials.existingsecret": byUp,
  "credentials.user": because("it is always oneadmin"),
  "credentials.username": because("it is always oneadmin"),
  serveradminpassword: byUp,
  users: ownObjects,
  groups: ownObjects,
  networks: (value) => (/[{]/.test(JSON.stringify(value)) ? ownObjects() : byKubernetes()),
  templates: ownObjects,
  images: ownObjects,
  datastores: ownObjects,
  ceph: ownObjects,
  marketplace: ownObjects,
  marketplaces: ownObjects,
  clusters: ownObjects,
  "hypervisors.sshkey": firstLogin,
  "hypervisors.privatekey": firstLogin,
  "hypervisors.sshprivatekey": firstLogin,
  "hypervisors.sshprivatekeypath": firstLogin,
  "hypervisors.password": firstLogin,
  "hypervisors.clusterid": () => "write the cluster's name, such as `cluster: default`.",
  "database.backend": engine,
  "database.type": engine,
  "database.engine": engine,
  volumes: (value) =>
    textIn(value).includes(":")
      ? "leave it out, since `up` makes a volume; its size is such as `storage: { size: 50Gi }`."
      : { storage: value },
};
