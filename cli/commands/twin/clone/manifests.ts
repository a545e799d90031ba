import { startStatements } from "../../../../components/database";
import { isFrontEnd } from "../../../lib/kubernetes/frontEndLabels";
import { kindOf } from "../../../lib/kubernetes/objectMeta";
import { withPod } from "../../../lib/simulation/manifests";
import { type JsonObject, objectAt, objectsAt, replaceIn, textAt } from "../../../lib/util/json";

/** Label of the namespace of each twin: the front-end's namespace. */
export const twinLabel = "opennebula-kubernetes/twin-of";

/** Label of the pod that reads the backup, if that is beside the twin. */
export const readerLabel = "opennebula-kubernetes/reads-backup";

/** Annotation of a twin's pod that names its stage. */
export const stageAnnotation = "opennebula-kubernetes/twin-stage";

/** Stages of a twin. */
export type Stage = "before" | "after" | "back";

/** Properties of a twin's pod. */
export interface Shape {
  readonly stage: Stage;
  /** Image that brings the backup, also while another one runs. */
  readonly image: string;
  /** The cluster lets the pod switch its network off. */
  readonly isCutOff: boolean;
}

/** An object with the password of the twin's database, for which a rehearsal has placeholders. */
export function withDatabasePassword(object: JsonObject, password: string): JsonObject {
  const data = objectAt(object, "stringData");
  if (!isOfDatabase(object) || !("password" in data)) return object;
  // For a connection within the pod, a server may have a user without a name, which would come before ours from everywhere.
  const start = startStatements([password]);
  const statements = { "start.sql": start + start.replaceAll("'@'%'", "'@'localhost'") };
  return {
    ...object,
    stringData: { ...data, password, ...("start.sql" in data ? statements : {}) },
  };
}

function isOfDatabase(object: JsonObject): boolean {
  return textAt(object, "metadata", "labels", "app.kubernetes.io/component") === "database";
}

/** The objects of a simulated front-end as those of a twin: with its database in the same pod, since that has no network. */
export function twinObjects(objects: readonly JsonObject[], shape: Shape): JsonObject[] {
  const server = objects.find((object) => kindOf(object) === "StatefulSet" && !isFrontEnd(object));
  const kinds = ["Secret", "ConfigMap", "Service", "StatefulSet"];
  return objects
    .filter((object) => kinds.includes(kindOf(object)))
    .filter((object) => kindOf(object) === "Secret" || !isOfDatabase(object))
    .map((object) => (isFrontEnd(object) ? twinSet(object, server, shape) : object));
}

function twinSet(set: JsonObject, server: JsonObject | undefined, shape: Shape): JsonObject {
  const pod = objectAt(set, "spec", "template", "spec");
  const initContainers = objectsAt(pod, "initContainers");
  const prepare = initContainers.find((one) => one["name"] === "prepare") ?? {};
  const serverPod = objectAt(server, "spec", "template", "spec");
  const changed = withPod(set, {
    ...pod,
    // No name leads anywhere either.
    dnsPolicy: "None",
    dnsConfig: { nameservers: ["127.0.0.1"] },
    initContainers: [
      ...(shape.isCutOff ? [cutOff(prepare, shape)] : []),
      ...(server === undefined ? [] : [databaseServer(serverPod)]),
      simulationCheck(prepare),
      backupContainer(prepare, shape),
      ...initContainers,
    ],
    volumes: [...objectsAt(pod, "volumes"), ...serverVolumes(serverPod)],
  });
  const annotated = staged(withoutRequests(changed), shape.stage);
  // The drivers of a twin start as slowly as real ones, since its outage is measured.
  const timed = withVariable(annotated, "OPENNEBULA_SIMULATION", "twin");
  return server === undefined ? timed : withVariable(timed, "OPENNEBULA_DB_HOST", "127.0.0.1");
}

/** A twin takes what nobody else needs: on a full node it must not keep the front-end itself from starting. */
function withoutRequests(set: JsonObject): JsonObject {
  const requests = { cpu: "10m", memory: "32Mi" };
  return objectAt(
    replaceIn(set, (part, path) =>
      path.at(-1) === "resources" && path.includes("template")
        ? { ...objectAt(part), requests }
        : undefined,
    ),
  );
}

function staged(set: JsonObject, stage: Stage): JsonObject {
  const changed = replaceIn(set, (part, path) => {
    if (path.join(".") !== "spec.template.metadata") return undefined;
    const annotations = { ...objectAt(part, "annotations"), [stageAnnotation]: stage };
    return { ...objectAt(part), annotations };
  });
  return objectAt(changed);
}

/** Puts the backup on the volume. Before and after the upgrade it is the same one, and the rollback puts it there again. */
function backupContainer(prepare: JsonObject, { image, stage }: Shape): JsonObject {
  const request = stage === "back" ? "back" : "begin";
  const env = [
    ...objectsAt(prepare, "env"),
    { name: "OPENNEBULA_RESTORE_REQUEST", value: request },
    // A large backup may come over a slow line.
    { name: "OPENNEBULA_WAIT_SECONDS", value: "10800" },
  ];
  return { ...prepare, name: "twin", image, args: ["twin"], env };
}

const olderImage =
  "the image is of an earlier release, which can't simulate its drivers: deploy one of this release first.";

/** Ends the start if the image would run real drivers. */
function simulationCheck(prepare: JsonObject): JsonObject {
  const { env: _env, args: _args, volumeMounts: _mounts, ...common } = prepare;
  const file = "/usr/local/lib/opennebula-kubernetes/simulation/machine_driver.rb";
  const script = `[ -e ${file} ] || { echo "${olderImage}" >&2; exit 1; }`;
  return { ...common, name: "check", command: ["sh", "-c", script] };
}

/** Switches the pod's network off, which needs root for a moment. */
export function cutOff(
  { imagePullPolicy }: JsonObject,
  { image }: Pick<Shape, "image">,
): JsonObject {
  return {
    name: "cut-off",
    image,
    ...(imagePullPolicy && { imagePullPolicy }),
    args: ["cut-off"],
    terminationMessagePolicy: "FallbackToLogsOnError",
    securityContext: {
      ...{ runAsUser: 0, runAsNonRoot: false },
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"], add: ["NET_ADMIN"] },
      readOnlyRootFilesystem: true,
    },
    volumeMounts: [{ name: "tmp", mountPath: "/tmp" }],
  };
}

// The front-end's pod has volumes with the same names.
const prefix = "server-";

function databaseServer(pod: JsonObject): JsonObject {
  const [container = {}] = objectsAt(pod, "containers");
  const { runAsUser = 999, runAsGroup = 999 } = objectAt(pod, "securityContext");
  const volumeMounts = objectsAt(container, "volumeMounts").map((mount) =>
    mount["name"] === "data"
      ? { ...mount, subPath: "server" }
      : { ...mount, name: `${prefix}${textAt(mount, "name") ?? ""}` },
  );
  const securityContext = { ...objectAt(container, "securityContext"), runAsUser, runAsGroup };
  return { ...container, restartPolicy: "Always", securityContext, volumeMounts };
}

function serverVolumes(pod: JsonObject): JsonObject[] {
  return objectsAt(pod, "volumes")
    .filter((volume) => volume["name"] !== "data")
    .map((volume) => ({ ...volume, name: `${prefix}${textAt(volume, "name") ?? ""}` }));
}

/** A StatefulSet in which a variable that it has is another one. */
function withVariable(set: JsonObject, name: string, value: string): JsonObject {
  const changed = replaceIn(set, (part) =>
    textAt(part, "name") === name ? { name, value } : undefined,
  );
  return objectAt(changed);
}

/** The namespace of a twin. Pod Security must let the pod switch its network off. */
export function twinNamespace(name: string, of: string, isCutOff: boolean): JsonObject {
  const level = isCutOff ? "privileged" : "restricted";
  const labels = { [twinLabel]: of, "pod-security.kubernetes.io/enforce": level };
  return { apiVersion: "v1", kind: "Namespace", metadata: { name, labels } };
}

/** Policies by which no pod of the namespace reaches anything, or is reached, except for the one that reads the backup. */
export function closedNetwork(namespace: string): JsonObject[] {
  const policy = (name: string, spec: JsonObject): JsonObject => ({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name, namespace },
    spec,
  });
  const podSelector = { matchLabels: { [readerLabel]: "yes" } };
  return [
    policy("closed", { podSelector: {}, policyTypes: ["Ingress", "Egress"] }),
    policy("backup", { podSelector, policyTypes: ["Egress"], egress: [{}] }),
  ];
}
