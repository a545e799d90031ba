import { buildDatabaseInitSql } from "../../../components/database";
import { listInputs } from "../../lib/frontend/inputUses";
import { isFrontEnd } from "../../lib/kubernetes/frontEnd";
import { getLabel, getKind } from "../../lib/kubernetes/objects";
import { withPodSpec } from "../../lib/temporary/simulation";
import {
  getObject,
  getObjects,
  getString,
  type JsonObject,
  pick,
  replaceDeep,
} from "../../lib/util/json";
import { editsSecretFile } from "./drivers";
import type { ImageRelease, UpgradeTarget } from "./targets";

/** Label on a clone's namespace. Its value is the namespace of the original front-end. */
export const cloneLabel = "opennebula-kubernetes/twin-of";

export const backupReaderLabel = "opennebula-kubernetes/reads-backup";

export const stageAnnotation = "opennebula-kubernetes/twin-stage";

/** Stage of an upgrade test: before the upgrade, after the upgrade, or rolled back. */
export type CloneStage = "before" | "after" | "back";

export interface ClonePodOptions {
  readonly stage: CloneStage;
  /** Image of the init container that restores the backup. It is always the image that is being upgraded to. */
  readonly image: string;
  /** True if the cluster allows the pod to disable its network interfaces. */
  readonly isCutOff: boolean;
}

/** Replaces the placeholder that offline evaluation leaves in the database Secrets with a real password. */
export function withDatabasePassword(object: JsonObject, password: string): JsonObject {
  const data = getObject(object, "stringData");
  if (!isDatabaseObject(object) || !hasDatabasePassword(object)) return object;
  // Also create the user for localhost: an anonymous localhost account would take precedence over 'user'@'%'.
  const start = buildDatabaseInitSql([password]);
  const statements = { "start.sql": start + start.replaceAll("'@'%'", "'@'localhost'") };
  const stringData = { ...data, password, ...("start.sql" in data ? statements : {}) };
  return { ...object, stringData };
}

// The server's certificate Secret has no password. A clone omits it, because its database traffic stays in the pod.
function hasDatabasePassword(object: JsonObject): boolean {
  return "password" in getObject(object, "stringData");
}

function isDatabaseObject(object: JsonObject): boolean {
  return getLabel(object, "app.kubernetes.io/component") === "database";
}

/** Converts a simulated front-end's manifests for a clone. The database moves into the pod, which has no network. */
export function buildCloneManifests(
  objects: readonly JsonObject[],
  options: ClonePodOptions,
): JsonObject[] {
  const server = objects.find((object) => getKind(object) === "StatefulSet" && !isFrontEnd(object));
  const kinds = ["Secret", "ConfigMap", "Service", "StatefulSet"];
  return objects
    .filter((object) => kinds.includes(getKind(object)))
    .filter((object) => !isDatabaseObject(object) || hasDatabasePassword(object))
    .map((object) =>
      isFrontEnd(object) ? buildStatefulSet(object, server ?? {}, options) : object,
    );
}

/** Builds the clone's StatefulSet. `server` is the MariaDB StatefulSet, or an empty object for SQLite. */
function buildStatefulSet(
  statefulSet: JsonObject,
  server: JsonObject,
  options: ClonePodOptions,
): JsonObject {
  const pod = getObject(statefulSet, "spec", "template", "spec");
  const initContainers = getObjects(pod, "initContainers");
  const prepare = initContainers.find((container) => container["name"] === "prepare") ?? {};
  const serverPod = getObject(server, "spec", "template", "spec");
  const hasServer = "spec" in server;
  const changed = withPodSpec(statefulSet, {
    ...pod,
    // Disable DNS resolution too.
    dnsPolicy: "None",
    dnsConfig: { nameservers: ["127.0.0.1"] },
    initContainers: [
      ...(options.isCutOff ? [buildIsolationContainer(prepare, options)] : []),
      ...(hasServer ? [buildDatabaseSidecar(serverPod)] : []),
      buildSimulationCheck(prepare),
      buildRestoreContainer(prepare, options),
      ...initContainers,
    ],
    volumes: [...getObjects(pod, "volumes"), ...buildDatabaseVolumes(serverPod)],
  });
  const annotated = withStage(withMinimalRequests(changed), options.stage);
  // In "twin" mode, simulated drivers start as slowly as real ones, so that the measured downtime is realistic.
  const timed = withEnvVar(annotated, "OPENNEBULA_SIMULATION", "twin");
  return hasServer ? withEnvVar(timed, "OPENNEBULA_DB_HOST", "127.0.0.1") : timed;
}

/** Minimizes resource requests, so that a clone on a full node can't keep the real front-end from being scheduled. */
function withMinimalRequests(statefulSet: JsonObject): JsonObject {
  const changed = replaceDeep(statefulSet, (part, path) => {
    if (path.at(-1) !== "resources" || !path.includes("template")) return undefined;
    return { ...getObject(part), requests: { cpu: "10m", memory: "32Mi" } };
  });
  return getObject(changed);
}

function withStage(statefulSet: JsonObject, stage: CloneStage): JsonObject {
  const changed = replaceDeep(statefulSet, (part, path) => {
    if (path.join(".") !== "spec.template.metadata") return undefined;
    const annotations = { ...getObject(part, "annotations"), [stageAnnotation]: stage };
    return { ...getObject(part), annotations };
  });
  return getObject(changed);
}

/** Builds the init container that restores the backup: once at the start, and again for the rollback. */
function buildRestoreContainer(prepare: JsonObject, { image, stage }: ClonePodOptions): JsonObject {
  const request = stage === "back" ? "back" : "begin";
  const env = [
    ...getObjects(prepare, "env"),
    { name: "OPENNEBULA_RESTORE_REQUEST", value: request },
    // Wait up to three hours, which allows for a large backup over a slow connection.
    { name: "OPENNEBULA_WAIT_SECONDS", value: "10800" },
  ];
  return { ...prepare, name: "twin", image, args: ["twin"], env };
}

const imageTooOldMessage =
  "the image is of an earlier release, which can't simulate its drivers: deploy one of this release first.";

/** Builds an init container that fails if the image is too old to simulate drivers, and would run the real ones. */
function buildSimulationCheck(prepare: JsonObject): JsonObject {
  const { env: _env, args: _args, volumeMounts: _mounts, ...common } = prepare;
  const file = "/usr/local/lib/opennebula-kubernetes/simulation/machine_driver.rb";
  const script = `[ -e ${file} ] || { echo "${imageTooOldMessage}" >&2; exit 1; }`;
  return { ...common, name: "check", command: ["sh", "-c", script] };
}

/** Builds the init container that disables the pod's network. It needs root and NET_ADMIN. */
export function buildIsolationContainer(
  { imagePullPolicy }: JsonObject,
  { image }: Pick<ClonePodOptions, "image">,
): JsonObject {
  return {
    name: "cut-off",
    image,
    ...(imagePullPolicy && { imagePullPolicy }),
    args: ["cut-off"],
    terminationMessagePolicy: "FallbackToLogsOnError",
    securityContext: {
      runAsUser: 0,
      runAsNonRoot: false,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"], add: ["NET_ADMIN"] },
      readOnlyRootFilesystem: true,
    },
    volumeMounts: [{ name: "tmp", mountPath: "/tmp" }],
  };
}

// Prefix for the database server's volumes, whose names would collide with those of the front-end.
const prefix = "server-";

function buildDatabaseSidecar(pod: JsonObject): JsonObject {
  const [container = {}] = getObjects(pod, "containers");
  const { runAsUser = 999, runAsGroup = 999 } = getObject(pod, "securityContext");
  const volumeMounts = getObjects(container, "volumeMounts").map((mount) =>
    mount["name"] === "data"
      ? { ...mount, subPath: "server" }
      : { ...mount, name: `${prefix}${getString(mount, "name") ?? ""}` },
  );
  const securityContext = { ...getObject(container, "securityContext"), runAsUser, runAsGroup };
  return { ...container, restartPolicy: "Always", securityContext, volumeMounts };
}

function buildDatabaseVolumes(pod: JsonObject): JsonObject[] {
  return getObjects(pod, "volumes")
    .filter((volume) => volume["name"] !== "data")
    .map((volume) => ({ ...volume, name: `${prefix}${getString(volume, "name") ?? ""}` }));
}

/** Overrides an environment variable in every container that already defines it. */
function withEnvVar(statefulSet: JsonObject, name: string, value: string): JsonObject {
  const changed = replaceDeep(statefulSet, (part) =>
    getString(part, "name") === name ? { name, value } : undefined,
  );
  return getObject(changed);
}

/** Builds a clone's namespace. Disabling the pod's network requires the privileged Pod Security level. */
export function buildCloneNamespace(name: string, origin: string, isCutOff: boolean): JsonObject {
  const level = isCutOff ? "privileged" : "restricted";
  const labels = { [cloneLabel]: origin, "pod-security.kubernetes.io/enforce": level };
  return { apiVersion: "v1", kind: "Namespace", metadata: { name, labels } };
}

/** Builds NetworkPolicies that deny all traffic in the namespace, except egress from the backup reader pod. */
export function buildDenyAllPolicies(namespace: string): JsonObject[] {
  const podSelector = { matchLabels: { [backupReaderLabel]: "yes" } };
  return [
    buildPolicy("closed", namespace, { podSelector: {}, policyTypes: ["Ingress", "Egress"] }),
    buildPolicy("backup", namespace, { podSelector, policyTypes: ["Egress"], egress: [{}] }),
  ];
}

export function buildPolicy(name: string, namespace: string, spec: JsonObject): JsonObject {
  const metadata = { name, namespace };
  return { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata, spec };
}

/** The namespace of a clone, and credentials generated only for that clone. */
export interface CloneIdentity {
  readonly namespace: string;
  readonly credentials: JsonObject;
}

const inheritedKeys = listInputs(({ twin }) => twin);

// Disabled in a clone: hem runs hooks, and guacd opens console connections to hosts.
const disabled = { hem: { enabled: false }, guacd: { enabled: false } };

/** Builds the component arguments for a clone of the running release. */
export function buildCurrentArgs(
  { args }: UpgradeTarget,
  running: ImageRelease,
  identity: CloneIdentity,
): JsonObject {
  // Omit the `oneform` and `oneks` services, because the running release may be too old to support them.
  const { oneform: _form, oneks: _ks, ...services } = getObject(args, "services");
  return { ...buildCommonArgs(args, running, identity), services: { ...services, ...disabled } };
}

/** Builds the component arguments for a clone with the desired release, settings and drivers. */
export function buildUpgradedArgs(
  target: UpgradeTarget,
  identity: CloneIdentity,
  drivers: JsonObject[],
  configFiles: JsonObject[] = [],
): JsonObject {
  const { args, declared } = target;
  const settings = getObjects(args, "settings")
    .filter((setting) => !editsSecretFile(args, setting))
    .map(({ secret: _, ...setting }) => setting);
  return {
    ...buildCommonArgs(args, declared, identity),
    services: { ...getObject(args, "services"), ...disabled },
    ...(settings.length === 0 ? {} : { settings }),
    ...(drivers.length === 0 ? {} : { remotes: drivers }),
    ...(configFiles.length === 0 ? {} : { configFiles }),
  };
}

function buildCommonArgs(
  args: JsonObject,
  release: ImageRelease,
  identity: CloneIdentity,
): JsonObject {
  const { version, image, pullSecrets = [] } = release;
  const { storageClass } = getObject(args, "storage");
  const pullPolicy = getString(args, "image", "pullPolicy");
  const bundled = getObject(args, "database", "bundled");
  return {
    ...pick(args, inheritedKeys),
    version,
    ...identity,
    image: { reference: image, pullSecrets: [...pullSecrets], ...(pullPolicy && { pullPolicy }) },
    storage: { retain: false, ...(storageClass && { storageClass }) },
    // If the original uses an external database, give the clone its own MariaDB server instead.
    ...("database" in args ? { database: { bundled } } : {}),
  };
}
