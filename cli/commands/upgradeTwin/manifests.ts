import { buildDatabaseInitSql } from "../../../components/database";
import { CodedError } from "../../../components/util";
import { listInputs } from "../../lib/frontend/inputUses";
import { isFrontEnd } from "../../lib/kubernetes/frontEnd";
import {
  type Container,
  filterByKind,
  isKind,
  type KubeObject,
  type Namespace,
  type NetworkPolicy,
  type PodSpec,
  type Secret,
  type StatefulSet,
  type Volume,
} from "../../lib/kubernetes/kinds";
import { getKind, getLabel, getName, getPodSpec } from "../../lib/kubernetes/objects";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import { withPodSpec } from "../../lib/temporary/simulation";
import { type JsonObject, pick } from "../../lib/util/json";
import { getKnownObject, listKnownItems } from "../../lib/util/serialized";
import { type CustomFile, editsSecretFile } from "./drivers";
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
export function withDatabasePassword(object: KubeObject, password: string): KubeObject {
  if (!isDatabaseObject(object) || !hasDatabasePassword(object)) return object;
  const data = object.stringData;
  // Also create the user for localhost: an anonymous localhost account would take precedence over 'user'@'%'.
  const start = buildDatabaseInitSql([password]);
  const statements = { "start.sql": start + start.replaceAll("'@'%'", "'@'localhost'") };
  const stringData = { ...data, password, ...("start.sql" in data ? statements : {}) };
  const secret: Secret = { ...object, stringData };
  return secret;
}

// The server's certificate Secret has no password. A clone omits it, because its database traffic stays in the pod.
function hasDatabasePassword(
  object: KubeObject,
): object is Secret & Required<Pick<Secret, "stringData">> {
  return isKind(object, "Secret") && object.stringData?.["password"] !== undefined;
}

function isDatabaseObject(object: KubeObject): boolean {
  return getLabel(object, "app.kubernetes.io/component") === "database";
}

/** Converts a simulated front-end's manifests for a clone. The database moves into the pod, which has no network. */
export function buildCloneManifests(
  objects: readonly KubeObject[],
  options: ClonePodOptions,
): KubeObject[] {
  const server = filterByKind(objects, "StatefulSet").find((object) => !isFrontEnd(object));
  const kinds = ["Secret", "ConfigMap", "Service", "StatefulSet"];
  const isOmitted = (object: KubeObject) =>
    isDatabaseObject(object) && !hasDatabasePassword(object);
  const omittedSecrets = filterByKind(objects, "Secret").filter(isOmitted).map(getName);
  return objects
    .filter((object) => kinds.includes(getKind(object)) && !isOmitted(object))
    .map((object) =>
      isFrontEnd(object)
        ? withEmptyVolumes(buildStatefulSet(object, server, options), omittedSecrets)
        : object,
    );
}

/** Replaces the volumes of these Secrets with empty ones, because a pod waits for every Secret that it mounts. */
function withEmptyVolumes(
  statefulSet: StatefulSet,
  secrets: readonly (string | undefined)[],
): StatefulSet {
  const pod = getPodSpec(statefulSet);
  const volumes = pod.volumes?.map((volume) =>
    volume.secret && secrets.includes(volume.secret.secretName)
      ? { name: volume.name, emptyDir: {} }
      : volume,
  );
  return withPodSpec(statefulSet, { ...pod, volumes });
}

/** Builds the clone's StatefulSet. `server` is the MariaDB StatefulSet, or undefined for SQLite. */
function buildStatefulSet(
  statefulSet: StatefulSet,
  server: StatefulSet | undefined,
  options: ClonePodOptions,
): StatefulSet {
  const pod = getPodSpec(statefulSet);
  const prepare = requireContainer(
    pod.initContainers?.find(({ name }) => name === "prepare"),
    "the front-end's init container prepare",
  );
  const initContainers = [
    ...(options.isCutOff ? [buildIsolationContainer(prepare, options)] : []),
    ...(server ? [buildDatabaseSidecar(getPodSpec(server))] : []),
    buildRestoreContainer(prepare, options),
    ...(pod.initContainers ?? []),
  ];
  const env = {
    // In "twin" mode, simulated drivers start as slowly as real ones, so that the measured downtime is realistic.
    OPENNEBULA_SIMULATION: "twin",
    ...(server && { OPENNEBULA_DB_HOST: "127.0.0.1" }),
  };
  const adapt = (container: Container) => withEnvOverrides(withMinimalRequests(container), env);
  return withPodSpec(withStage(statefulSet, options.stage), {
    ...pod,
    // Disable DNS resolution too.
    dnsPolicy: "None",
    dnsConfig: { nameservers: ["127.0.0.1"] },
    initContainers: initContainers.map(adapt),
    containers: pod.containers?.map(adapt),
    volumes: [...(pod.volumes ?? []), ...buildDatabaseVolumes(getPodSpec(server))],
  });
}

/** Returns a container from which a clone's container is derived. Throws if it is missing. */
export function requireContainer(container: Container | undefined, description: string): Container {
  if (container !== undefined) return container;
  throw new CodedError(
    "UnexpectedData",
    `The clone can't be created, because ${description} is missing. Update opennebula-kubernetes, and report a bug if the error persists.`,
  );
}

/** Minimizes resource requests, so that a clone on a full node can't keep the real front-end from being scheduled. */
function withMinimalRequests(container: Container): Container {
  if (container.resources === undefined) return container;
  const requests = { cpu: "10m", memory: "32Mi" };
  return { ...container, resources: { ...getKnownObject(container.resources), requests } };
}

function withStage(statefulSet: StatefulSet, stage: CloneStage): StatefulSet {
  const { spec } = statefulSet;
  const metadata = spec?.template?.metadata;
  const annotations = { ...metadata?.annotations, [stageAnnotation]: stage };
  const template = { ...spec?.template, metadata: { ...metadata, annotations } };
  return { ...statefulSet, spec: { ...spec, template } };
}

/** Builds the init container that restores the backup: once at the start, and again for the rollback. */
function buildRestoreContainer(prepare: Container, { image, stage }: ClonePodOptions): Container {
  const request = stage === "back" ? "back" : "begin";
  const env = [
    ...(prepare.env ?? []),
    { name: "OPENNEBULA_RESTORE_REQUEST", value: request },
    // Wait up to three hours, which allows for a large backup over a slow connection.
    { name: "OPENNEBULA_WAIT_SECONDS", value: "10800" },
  ];
  return { ...prepare, name: "twin", image, args: ["twin"], env };
}

/** Builds the init container that disables the pod's network. It needs root and NET_ADMIN. */
export function buildIsolationContainer(
  { imagePullPolicy }: Pick<Container, "imagePullPolicy">,
  { image }: Pick<ClonePodOptions, "image">,
): Container {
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

function buildDatabaseSidecar(pod: PodSpec): Container {
  const container = requireContainer(pod.containers?.[0], "the database server's container");
  const { runAsUser = 999, runAsGroup = 999 } = pod.securityContext ?? {};
  const volumeMounts = (container.volumeMounts ?? []).map((mount) =>
    mount.name === "data"
      ? { ...mount, subPath: "server" }
      : { ...mount, name: `${prefix}${mount.name}` },
  );
  const securityContext = { ...container.securityContext, runAsUser, runAsGroup };
  return { ...container, restartPolicy: "Always", securityContext, volumeMounts };
}

function buildDatabaseVolumes(pod: PodSpec): Volume[] {
  return (pod.volumes ?? [])
    .filter((volume) => volume.name !== "data")
    .map((volume) => ({ ...volume, name: `${prefix}${volume.name}` }));
}

/** Overrides the environment variables that a container already defines. */
function withEnvOverrides(container: Container, values: Record<string, string>): Container {
  if (container.env === undefined) return container;
  const env = container.env.map((variable) => {
    const { name } = variable;
    return Object.hasOwn(values, name) ? { name, value: values[name] } : variable;
  });
  return { ...container, env };
}

/** Builds a clone's namespace. Disabling the pod's network requires the privileged Pod Security level. */
export function buildCloneNamespace(name: string, origin: string, isCutOff: boolean): Namespace {
  const level = isCutOff ? "privileged" : "restricted";
  const labels = { [cloneLabel]: origin, "pod-security.kubernetes.io/enforce": level };
  return { apiVersion: "v1", kind: "Namespace", metadata: { name, labels } };
}

/** Builds NetworkPolicies that deny all traffic in the namespace, except egress from the backup reader pod. */
export function buildDenyAllPolicies(namespace: string): NetworkPolicy[] {
  const podSelector = { matchLabels: { [backupReaderLabel]: "yes" } };
  return [
    buildPolicy("closed", namespace, { podSelector: {}, policyTypes: ["Ingress", "Egress"] }),
    buildPolicy("backup", namespace, { podSelector, policyTypes: ["Egress"], egress: [{}] }),
  ];
}

export function buildPolicy(
  name: string,
  namespace: string,
  spec: NetworkPolicy["spec"],
): NetworkPolicy {
  const metadata = { name, namespace };
  return { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata, spec };
}

/** The namespace of a clone, and credentials generated only for that clone. */
export type CloneIdentity = Required<Pick<FrontEndInputs, "namespace" | "credentials">>;

const inheritedKeys = listInputs(({ twin }) => twin);

// Disabled in a clone: hem runs hooks, and guacd opens console connections to hosts.
const disabled = {
  hem: { enabled: false },
  guacd: { enabled: false },
} satisfies FrontEndInputs["services"];

/** Builds the component arguments for a clone of the running release. */
export function buildCurrentArgs(
  { args }: UpgradeTarget,
  running: ImageRelease,
  identity: CloneIdentity,
): FrontEndInputs {
  // Omit the `oneform` and `oneks` services, because the running release may be too old to support them.
  const { oneform: _form, oneks: _ks, ...services } = getKnownObject(args.services) ?? {};
  return { ...buildCommonArgs(args, running, identity), services: { ...services, ...disabled } };
}

/** Builds the component arguments for a clone with the desired release, settings and drivers. */
export function buildUpgradedArgs(
  target: UpgradeTarget,
  identity: CloneIdentity,
  drivers: CustomFile[],
  configFiles: CustomFile[] = [],
): FrontEndInputs {
  const { args, declared } = target;
  const settings = listKnownItems(args.settings)
    .filter((setting) => !editsSecretFile(args, setting.file))
    .map(({ secret: _, ...setting }) => setting);
  return {
    ...buildCommonArgs(args, declared, identity),
    services: { ...getKnownObject(args.services), ...disabled },
    ...(settings.length === 0 ? {} : { settings }),
    ...(drivers.length === 0 ? {} : { remotes: drivers }),
    ...(configFiles.length === 0 ? {} : { configFiles }),
  };
}

function buildCommonArgs(
  args: FrontEndInputs,
  release: ImageRelease,
  identity: CloneIdentity,
): FrontEndInputs {
  const { version, image, pullSecrets = [] } = release;
  const storageClass = args.storage?.storageClass;
  const pullPolicy = args.image?.pullPolicy;
  const bundled = getKnownObject(args.database?.bundled) ?? {};
  return {
    ...pick<JsonObject, string>(args, inheritedKeys),
    version,
    ...identity,
    image: { reference: image, pullSecrets: [...pullSecrets], ...(pullPolicy && { pullPolicy }) },
    storage: { retain: false, ...(storageClass && { storageClass }) },
    // If the original uses an external database, give the clone its own MariaDB server instead.
    ...(args.database !== undefined ? { database: { bundled } } : {}),
  };
}
