import type { SnapshotResource } from "../../../../../../cli/lib/plan/compare/snapshot";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { describePlanItems } from "../../../../../support/plan/planItemCases";
import {
  buildSnapshotResource,
  buildFrontEndResource,
} from "../../../../../support/plan/snapshotBuilders";

const pvc = (storageClassName: string, name = "one-data"): SnapshotResource =>
  buildFrontEndResource("PersistentVolumeClaim", { spec: { storageClassName } }, name);
const size = (storage: string): JsonObject => ({ spec: { resources: { requests: { storage } } } });
const sized = (storage: string, name = "one-data"): SnapshotResource =>
  buildFrontEndResource("PersistentVolumeClaim", size(storage), name);
const retainedPvc = (provider: SnapshotResource): SnapshotResource => {
  const inputs = { kind: "PersistentVolumeClaim", metadata: { name: "data" } };
  const patch = "kubernetes:core/v1:PersistentVolumeClaimPatch::one-data";
  return buildSnapshotResource(patch, inputs, { frontEnd: "one", provider });
};
const provider = (activeCluster: string): SnapshotResource =>
  buildSnapshotResource("pulumi:providers:kubernetes::p", { activeCluster });
const statefulSet = (pod: JsonObject, spec: JsonObject = {}, version = "7.4.0"): SnapshotResource =>
  buildFrontEndResource("StatefulSet", {
    metadata: { labels: { "app.kubernetes.io/version": version } },
    spec: { template: { spec: pod }, ...spec },
  });
const volume = (name: string, claimName: string): SnapshotResource =>
  statefulSet({ volumes: [{ name: "run" }, { name, persistentVolumeClaim: { claimName } }] });
const variable = (name: string, value: string, replicas = 1): SnapshotResource =>
  statefulSet({ initContainers: [{ name: "prepare", env: [{ name, value }] }] }, { replicas });
const databaseAt = (host: string): SnapshotResource => variable("OPENNEBULA_DB_HOST", host);
const pods = (replicas: number, image: string, version?: string): SnapshotResource =>
  statefulSet({ containers: [{ name: "oned", image }] }, { replicas }, version);

const service = (spec: JsonObject, annotations: JsonObject = {}): SnapshotResource =>
  buildFrontEndResource("Service", { metadata: { annotations }, spec });
const target = (targetPort: string | number): SnapshotResource =>
  service({ ports: [{ name: "oned", port: 2633, targetPort }] });

const secret = (suffix: string, field: string, text: string): SnapshotResource =>
  buildFrontEndResource("Secret", { stringData: { [field]: text } }, `one-${suffix}`);
const sshKey = (text: string): SnapshotResource => secret("credentials", "ssh-private-key", text);
const hostKey = (text: string): SnapshotResource => secret("host-key", "ssh_host_key", text);
const certificate = (text: string): SnapshotResource => secret("tls", "tls.crt", text);
const frontEndResource = (key: string, inputs: JsonObject = {}): SnapshotResource =>
  buildSnapshotResource(key, inputs, { frontEnd: "one" });
const ca = (hours: number): SnapshotResource =>
  frontEndResource("tls:index/selfSignedCert:SelfSignedCert::one-tls-ca", { hours });
const key = (rsaBits: number): SnapshotResource =>
  frontEndResource("tls:index/privateKey:PrivateKey::key", { rsaBits });
const image = (imageName: string, more: JsonObject = {}): SnapshotResource =>
  frontEndResource("docker:index/image:Image::one-image", { imageName, ...more });
const role = (
  inputs: JsonObject,
  lifecycle: SnapshotResource["lifecycle"] = {},
  name = "one",
): SnapshotResource => ({
  ...buildFrontEndResource("Role", inputs, name),
  lifecycle,
});
const protect = { isProtected: true };
const team = (name: string, ...roles: string[]): SnapshotResource[] =>
  roles.map((roleName) => role({ metadata: { labels: { team: name } } }, {}, roleName));
const secretAndDependent = (text: string, isProtected: boolean): SnapshotResource[] => {
  const host = buildFrontEndResource(
    "Secret",
    { metadata: { name: "s" }, stringData: { text } },
    "host",
  );
  const deletedWith = `urn:pulumi:dev::cloud::${host.key}`;
  return [host, role({}, { deletedWith, isProtected }, "guest")];
};
const namespacePatch = (name: string): SnapshotResource =>
  buildSnapshotResource("kubernetes:core/v1:NamespacePatch::one", {
    kind: "Namespace",
    metadata: { name },
  });
const eightRoles = (letter: string, oldLetter = letter): SnapshotResource[] =>
  Array.from({ length: 8 }, (_, i) => {
    const aliases = [role({}, {}, `${oldLetter}${i}`).key];
    return { ...role({}, {}, `${letter}${i}`), aliases };
  });

// tests/fixtures/typical-changes.yaml covers changes to the real component's inputs. These cases cover the remaining rules.
describePlanItems("storage", [
  ["a new StorageClass", pvc("a"), pvc("b"), "!PvcReplaced"],
  ["a deleted PVC", pvc("a"), undefined, "!PvcDeleted"],
  ["a smaller PVC", sized("6Gi"), sized("5Gi"), "!UpdateRejected"],
  ["a smaller PVC in another unit", sized("6Gi"), sized("6144M"), "!UpdateRejected"],
  ["the same size in another unit", sized("1Gi"), sized("1024Mi"), "ResourceChanged"],
  ["a larger backup PVC", sized("9Gi", "one-backup"), sized("1Ti", "one-backup"), "PvcExpanded"],
  [
    "a smaller backup PVC",
    sized("9Gi", "one-backup"),
    sized("1Gi", "one-backup"),
    "!UpdateRejected",
  ],
  [
    "a retained PVC in another cluster",
    [provider("a"), retainedPvc(provider("a"))],
    [provider("b"), retainedPvc(provider("b"))],
    "!PvcCreated",
    "!PvcReleased",
    "!ResourceDestroyed",
  ],
  [
    "another datastores volume",
    volume("datastores", "a"),
    volume("datastores", "b"),
    "!FrontEndRestart",
  ],
  [
    "a replaced datastores PVC",
    pvc("a", "one-datastores"),
    pvc("b", "one-datastores"),
    "!PvcReplaced",
  ],
  ["another database host", databaseAt(""), databaseAt("b"), "!FrontEndRestart"],
]);

describePlanItems("restarts", [
  [
    "the new default address",
    variable("OPENNEBULA_HOSTNAME", "one-0.one-headless"),
    variable("OPENNEBULA_HOSTNAME", "10.43.7.9"),
    "FrontEndRestart",
    "AddressChanged",
  ],
  [
    "a version change without a restart",
    statefulSet({}, {}, "7.9.1"),
    statefulSet({}, {}, "7.10.0"),
    "!DeferredUpgrade",
    "ResourceChanged",
  ],
  ["a downgrade", pods(1, "a", "7.10"), pods(1, "b", "7.4"), "!FrontEndUpgrade"],
  [
    "a new node selector",
    statefulSet({}),
    statefulSet({ nodeSelector: { a: "b" } }),
    "FrontEndRestart",
  ],
  ["scaling up from zero", pods(0, "a"), pods(1, "a"), "ResourceChanged"],
  ["a minor upgrade of replicas", pods(3, "a", "7.2.0"), pods(3, "b", "7.4.0"), "!ReplicaRestart"],
  ["a patch upgrade of replicas", pods(3, "a", "7.4.0"), pods(3, "b", "7.4.1"), "!ReplicaRestart"],
  [
    "scaling from 3 to 5 replicas",
    variable("OPENNEBULA_REPLICAS", "3", 3),
    variable("OPENNEBULA_REPLICAS", "5", 5),
    "ReplicaRestart",
  ],
  [
    "a new serveradmin password",
    variable("OPENNEBULA_SERVERADMIN_GENERATION", "2", 3),
    variable("OPENNEBULA_SERVERADMIN_GENERATION", "3", 3),
    "ReplicaRestart",
  ],
  [
    "a first explicit provider",
    statefulSet({}),
    [provider("a"), { ...statefulSet({}), provider: provider("a") }],
    "ResourceChanged",
  ],
  [
    "a move to another cluster",
    [provider("a"), { ...statefulSet({}), provider: provider("a") }],
    [provider("b"), { ...statefulSet({}), provider: provider("b") }],
    "!StatefulSetReplaced",
    "!ResourceDestroyed",
  ],
]);

describePlanItems("certificates and keys", [
  ["a TLS target port", target(2633), target(12633), "!ClientTlsChanged"],
  ["an unencrypted target port", target(12633), target(2633), "!ClientTlsChanged"],
  ["a deleted certificate", certificate("a"), undefined, "CertificateChanged"],
  ["a renewed CA certificate", ca(1), [ca(2), certificate("a")], "CertificateChanged"],
  ["a new SSH key", sshKey("a"), sshKey("b"), "!CredentialChanged"],
  ["a new SSH host key", hostKey("a"), hostKey("b"), "!CredentialChanged"],
  ["a replaced private key", key(2048), key(4096), "!KeyChanged"],
]);

describePlanItems("other resources", [
  [
    "a deleted enrollment Job",
    buildFrontEndResource("Job", {}, "one-hypervisors"),
    undefined,
    "EnrollmentChanged",
  ],
  [
    "an unknown address in the enrollment Job",
    buildFrontEndResource("Job", { address: "192.0.2.1" }, "one-hypervisors"),
    buildFrontEndResource("Job", { address: "placeholder-for-the-update" }, "one-hypervisors"),
    "UnknownValue",
  ],
  ["a new image tag", image("a:1"), image("a:2"), "ImageChanged"],
  ["new build options", image("a", { build: "x" }), image("a", { build: "y" }), "ImageChanged"],
  ["new push settings", image("a"), image("a", { registry: {} }), "ImageChanged"],
  [
    "three missing objects",
    undefined,
    ["a", "b", "c"].map((name) => role({}, {}, name)),
    "ResourcesChanged",
  ],
  ["a label on one object", team("a", "one"), team("b", "one"), "ResourceChanged"],
  ["a label on two objects", team("a", "one", "two"), team("b", "one", "two"), "ResourceChanged"],
  ["one changed field", role({ a: 1 }), role({ a: 2 }), "ResourceChanged"],
  ["many changed fields", role({ a: 1, b: 1, c: 1, d: 1 }), role({}), "ResourceChanged"],
  ["a deleted Role", role({}), undefined, "!ResourceDestroyed"],
  ["a deleted ConfigMap", buildFrontEndResource("ConfigMap"), undefined, "ResourceChanged"],
  [
    "a retained resource",
    buildSnapshotResource(
      "random:index/randomPet:RandomPet::pet",
      {},
      { lifecycle: { isRetained: true } },
    ),
    undefined,
    "ResourceChanged",
  ],
  ["a patch of another object", namespacePatch("a"), namespacePatch("b"), "ResourceChanged"],
  ["eight aliased resources", eightRoles("a"), eightRoles("b", "a"), "ResourcesRenamed"],
]);

const [oldName, newName] = [{ metadata: { name: "r" } }, { metadata: { name: "s" } }];

describePlanItems("protected resources", [
  [
    "a deletion",
    [role({}, protect), { ...buildFrontEndResource("ConfigMap"), lifecycle: protect }],
    undefined,
    "!UpdateRejected",
    "!ResourceDestroyed",
    "ResourceChanged",
  ],
  [
    "a replacement",
    role(oldName, protect),
    role(newName, protect),
    "!UpdateRejected",
    "!ResourceDestroyed",
  ],
  ["a replacement that unprotects", role(oldName, protect), role(newName), "!ResourceDestroyed"],
  ["a replacement that protects", role(oldName), role(newName, protect), "!ResourceDestroyed"],
  ["an in-place update", role({ a: 1 }, protect), role({ a: 2 }, protect), "ResourceChanged"],
  [
    "a cascading replacement",
    secretAndDependent("a", true),
    secretAndDependent("b", false),
    "!UpdateRejected",
    "!ResourceDestroyed",
    "ResourceChanged",
  ],
]);
