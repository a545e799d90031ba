import type { Declared } from "../../../../../cli/lib/plan/compare/snapshot";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { type Given, testTexts } from "../../../../support/plans";
import { declared, objectIn } from "../../../../support/sides";

const claim = (storageClassName: string, name = "one-data"): Declared =>
  objectIn("PersistentVolumeClaim", { spec: { storageClassName } }, name);
const size = (storage: string): JsonObject => ({ spec: { resources: { requests: { storage } } } });
const sized = (storage: string, name = "one-data"): Declared =>
  objectIn("PersistentVolumeClaim", size(storage), name);
const kept = (provider: Declared): Declared => {
  const inputs = { kind: "PersistentVolumeClaim", metadata: { name: "data" } };
  const patch = "kubernetes:core/v1:PersistentVolumeClaimPatch::one-data";
  return declared(patch, inputs, { frontEnd: "one", provider });
};
const provider = (activeCluster: string): Declared =>
  declared("pulumi:providers:kubernetes::p", { activeCluster });
const together = "The 3 pods restart together because ";
const front = (pod: JsonObject, spec: JsonObject = {}, version = "7.4.0"): Declared =>
  objectIn("StatefulSet", {
    metadata: { labels: { "app.kubernetes.io/version": version } },
    spec: { template: { spec: pod }, ...spec },
  });
const volume = (name: string, claimName: string): Declared =>
  front({ volumes: [{ name: "run" }, { name, persistentVolumeClaim: { claimName } }] });
const variable = (name: string, value: string, replicas = 1): Declared =>
  front({ initContainers: [{ name: "prepare", env: [{ name, value }] }] }, { replicas });
const databaseAt = (host: string): Declared => variable("OPENNEBULA_DB_HOST", host);
const restarted = "The front-end restarts because ";
const pods = (replicas: number, image: string, version?: string): Declared =>
  front({ containers: [{ name: "oned", image }] }, { replicas }, version);

const service = (spec: JsonObject, annotations: JsonObject = {}): Declared =>
  objectIn("Service", { metadata: { annotations }, spec });
const target = (targetPort: string | number): Declared =>
  service({ ports: [{ name: "oned", port: 2633, targetPort }] });

const secret = (suffix: string, field: string, text: string): Declared =>
  objectIn("Secret", { stringData: { [field]: text } }, `one-${suffix}`);
const sshKey = (text: string): Declared => secret("credentials", "ssh-private-key", text);
const hostKey = (text: string): Declared => secret("host-key", "ssh_host_key", text);
const certificate = (text: string): Declared => secret("tls", "tls.crt", text);
const ours = (key: string, inputs: JsonObject = {}): Declared =>
  declared(key, inputs, { frontEnd: "one" });
const authority = (hours: number): Declared =>
  ours("tls:index/selfSignedCert:SelfSignedCert::one-tls-ca", { hours });
const key = (rsaBits: number): Declared =>
  ours("tls:index/privateKey:PrivateKey::key", { rsaBits });
const image = (imageName: string, more: JsonObject = {}): Declared =>
  ours("docker:index/image:Image::one-image", { imageName, ...more });
const role = (
  inputs: JsonObject,
  lifecycle: Declared["lifecycle"] = {},
  name = "one",
): Declared => ({
  ...objectIn("Role", inputs, name),
  lifecycle,
});
const guarded = { isProtected: true };
const team = (name: string, ...roles: string[]): Declared[] =>
  roles.map((one) => role({ metadata: { labels: { team: name } } }, {}, one));
const secretAndGuest = (text: string, isProtected: boolean): Declared[] => {
  const host = objectIn("Secret", { metadata: { name: "s" }, stringData: { text } }, "host");
  const deletedWith = `urn:pulumi:dev::cloud::${host.key}`;
  return [host, role({}, { deletedWith, isProtected }, "guest")];
};
const patchOf = (name: string): Declared =>
  declared("kubernetes:core/v1:NamespacePatch::one", { kind: "Namespace", metadata: { name } });
const eight = (letter: string, former = letter): Declared[] =>
  Array.from({ length: 8 }, (_, i) => {
    const aliases = [role({}, {}, `${former}${i}`).key];
    return { ...role({}, {}, `${letter}${i}`), aliases };
  });

// What a front-end of the component shows is in support/typicalChanges.ts; here is the rest.
const cases: readonly [before: Given, after: Given, ...sentences: string[]][] = [
  [claim("a"), claim("b"), "!The claim one-data is replaced (spec.storageClassName), and all data"],
  [claim("a"), undefined, "!The claim one-data is deleted, and database"],
  [sized("6Gi"), sized("5Gi"), '!The update will fail: the claim one-data has "6Gi", and a volume'],
  [sized("6Gi"), sized("6144M"), '!The update will fail: the claim one-data has "6Gi"'],
  [sized("1Gi"), sized("1024Mi"), "PersistentVolumeClaim one-data changes in place (spec.res"],
  [sized("9Gi", "one-backup"), sized("1Ti", "one-backup"), "The claim one-backup grows from"],
  [sized("9Gi", "one-backup"), sized("1Gi", "one-backup"), "!The update will fail: the claim one"],
  [
    [provider("a"), kept(provider("a"))],
    [provider("b"), kept(provider("b"))],
    "!The front-end gets the claim data: if there is no such claim yet, it starts on an empty",
    "!The stack no longer manages the claim data, which stays",
    "!Provider p is replaced (activeCluster).",
  ],
  [
    volume("datastores", "a"),
    volume("datastores", "b"),
    `!${restarted}its specification changes (volumes[datastores].persistentVolumeClaim.claimName): API, Sunstone, OneGate and SSH are down for about 20 s, virtual machines keep running, and nothing is copied from the volume "a" to "b".`,
  ],
  [claim("a", "one-datastores"), claim("b", "one-datastores"), "!The claim one-datastores is rep"],
  [
    databaseAt(""),
    databaseAt("b"),
    `!${restarted}its specification changes (env of prepare): API, Sunstone, OneGate and SSH are down for about 20 s, virtual machines keep running, and nothing is copied to the other database.`,
  ],
  [
    variable("OPENNEBULA_HOSTNAME", "one-0.one-headless"),
    variable("OPENNEBULA_HOSTNAME", "10.43.7.9"),
    `${restarted}its specification changes (env of prepare)`,
    "Hypervisors reach the front-end at 10.43.7.9 from now on, the address of its Service in the cluster",
  ],
  [
    front({}, {}, "7.9.1"),
    front({}, {}, "7.10.0"),
    "!The next pod starts with OpenNebula 7.10.0 instead of 7.9.1.",
    "The StatefulSet changes without",
  ],
  [
    pods(1, "a", "7.10"),
    pods(1, "b", "7.4"),
    "!The front-end restarts with OpenNebula 7.4 instead of 7.10 because the image changes: API, Sunstone, OneGate and SSH are down for about 20 s, virtual machines keep running, and the pod stops with an error if the database's schema is newer.",
  ],

  [front({}), front({ nodeSelector: { a: "b" } }), `${restarted}its specification changes (nodeS`],
  [pods(0, "a"), pods(1, "a"), "The StatefulSet changes without a restart of the pod."],
  [
    pods(3, "a", "7.2.0"),
    pods(3, "b", "7.4.0"),
    `!${together}the image changes: API, Sunstone, OneGate and SSH are down for about a minute, and as long as an upgrade or a copy of the database takes, virtual machines keep running, and a new database schema can't`,
  ],
  [
    pods(3, "a", "7.4.0"),
    pods(3, "b", "7.4.1"),
    "!The 3 pods restart one after the other because the image changes",
  ],
  [
    variable("OPENNEBULA_REPLICAS", "3", 3),
    variable("OPENNEBULA_REPLICAS", "5", 5),
    "The front-end changes from 3 pods to 5, which restart together, because its specification",
  ],
  [
    variable("OPENNEBULA_SERVERADMIN_GENERATION", "2", 3),
    variable("OPENNEBULA_SERVERADMIN_GENERATION", "3", 3),
    `${together}its specification changes (env of prepare): API, Sunstone, OneGate and SSH are down for about a minute, and as long as an upgrade or a copy of the database takes, virtual machines keep running, and serveradmin's password can't be rolled out pod by pod.`,
  ],
  [
    undefined,
    ["a", "b", "c"].map((name) => role({}, {}, name)),
    "3 objects are missing so far, and are created: Role a, Role b and Role c.",
  ],
  [front({}), [provider("a"), { ...front({}), provider: provider("a") }], "Provider p is created."],
  [
    [provider("a"), { ...front({}), provider: provider("a") }],
    [provider("b"), { ...front({}), provider: provider("b") }],
    "!The StatefulSet one is created where its provider connects now, and then deleted",
    "!Provider p is replaced (activeCluster).",
  ],

  [target(2633), target(12633), "!Clients of the Service one have to use TLS from then on"],
  [target("oned"), target(2633), "Service one changes"],
  [target("oned-tls"), target(12633), "Service one changes"],
  [target("oned-tls"), target(2633), "!Clients of the Service one connect without TLS from then"],
  [certificate("a"), undefined, "The TLS certificate is deleted: nothing restarts."],
  [authority(1), [authority(2), certificate("a")], "The TLS certificate is renewed: conn"],
  [sshKey("a"), sshKey("b"), "!oneadmin's SSH key changes"],
  [hostKey("a"), hostKey("b"), "!The front-end's SSH host key changes"],
  [key(2048), key(4096), "!The key key is replaced, and the former one is lost."],
  [objectIn("Job", {}, "one-hypervisors"), undefined, "Hypervisors are no longer enrolled"],
  [
    objectIn("Job", { address: "192.0.2.1" }, "one-hypervisors"),
    objectIn("Job", { address: "placeholder-for-the-update" }, "one-hypervisors"),
    "The Job that enrols hypervisors may run again: nothing restarts.",
  ],

  [image("a:1"), image("a:2"), "The image a:2 is built."],
  [image("a", { build: "x" }), image("a", { build: "y" }), "The image a is built."],
  [image("a"), image("a", { registry: {} }), "The image a stays; how it is pushed changes."],

  [team("a", "one"), team("b", "one"), "Nothing but labels.team of one object changes, in place."],
  [team("a", "one", "two"), team("b", "one", "two"), "Nothing but labels.team of 2 objects"],
  [role({ a: 1 }), role({ a: 2 }), "Role one changes in place (a)."],
  [role({ a: 1, b: 1, c: 1, d: 1 }), role({}), "Role one changes in place (4 fields)."],
  [role({}), undefined, "!Role one is deleted."],
  [objectIn("ConfigMap"), undefined, "ConfigMap one is deleted."],
  [
    declared("random:index/randomPet:RandomPet::pet", {}, { lifecycle: { isRetained: true } }),
    undefined,
    "The stack no longer manages RandomPet pet, which stays.",
  ],

  [
    [role({}, guarded), { ...objectIn("ConfigMap"), lifecycle: guarded }],
    undefined,
    "!The update will fail: Role one and ConfigMap one are protected from being deleted or replaced. Deploy once without `protect` first, or run `pulumi state unprotect` for them.",
    "!Role one is deleted.",
    "ConfigMap one is deleted.",
  ],
  [
    role({ metadata: { name: "r" } }, guarded),
    role({ metadata: { name: "s" } }, guarded),
    "!The update will fail: Role s is protected",
    "!Role s is replaced (metadata.name).",
  ],
  [role({ metadata: { name: "r" } }, guarded), role({ metadata: { name: "s" } }), "!Role s is rep"],
  [role({ metadata: { name: "r" } }), role({ metadata: { name: "s" } }, guarded), "!Role s is rep"],
  [role({ a: 1 }, guarded), role({ a: 2 }, guarded), "Role one changes in place (a)."],
  [
    secretAndGuest("a", true),
    secretAndGuest("b", false),
    "!The update will fail: Role guest is protected",
    "!Role guest is replaced (deletedWith Secret host, which is replaced).",
    "Secret s is replaced (stringData.text).",
  ],
  [
    patchOf("a"),
    patchOf("b"),
    "The stack no longer manages Namespace a, which stays in the cluster, and takes Namespace b.",
  ],
  [
    eight("a"),
    eight("b", "a"),
    "Renamed by an alias, nothing is replaced: Role a0 to b0, Role a1 to b1, Role a2 to b2, Role a3 to b3, Role a4 to b4 and 3 more.",
  ],
];

describe("a change", () => {
  testTexts(cases);
});
