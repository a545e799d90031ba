import { symlinkSync } from "node:fs";
import { join } from "node:path";
import type { ImageBuild } from "../../cli/lib/evaluate/resources/imageBuilds";
import { getName } from "../../cli/lib/kubernetes/objectMeta";
import {
  type DesiredResource,
  type DesiredState,
  evaluateDesiredState,
} from "../../cli/lib/pulumi/desiredState";
import { type JsonObject, getObject, getObjects, getString } from "../../cli/lib/util/json";
import type { OpenNebulaArgs } from "../../index";
import { kinds } from "./apiStub";
import { Operation } from "./operation";
import { projectFolder } from "./projectFiles";
import { minimal } from "./scenarios";

/** A stack that declares these objects, each with a name of its own. */
export function stackOf(...objects: JsonObject[]): DesiredState {
  return { provider: {}, resources: objects.map((object) => resourceOf(object)), images: [] };
}

let rehearsed: Promise<DesiredState> | undefined;

/** The rehearsal of a front-end with load balancer, hypervisor and backups; made once. */
export async function frontEndStack(): Promise<DesiredState> {
  rehearsed ??= rehearseFrontEnd();
  return structuredClone(await rehearsed);
}

/** The same, with further arguments; made each time. */
export async function rehearseFrontEnd(more: Partial<OpenNebulaArgs> = {}): Promise<DesiredState> {
  const operation = new Operation();
  const args = {
    ...minimal,
    expose: { type: "LoadBalancer" },
    hypervisors: [{ name: "kvm1" }],
    backup: {},
    ...more,
  };
  const text = `const { OpenNebula } = require("${projectFolder}");\nnew OpenNebula("one", ${JSON.stringify(args)});\n`;
  const program = operation.write("program/index.js", text);
  symlinkSync(join(projectFolder, "node_modules"), join(operation.folder, "node_modules"));
  const request = { stack: "dev", cwd: operation.folder, program, json: false, requiredEngine: "" };
  return evaluateDesiredState(request);
}

/** A resource that declares an object. */
export function resourceOf(
  object: JsonObject,
  more: Partial<DesiredResource> = {},
): DesiredResource {
  const version = getString(object, "apiVersion") ?? "";
  const group = version.includes("/") ? version : `core/${version}`;
  return {
    type: `kubernetes:${group}:${getString(object, "kind") ?? ""}`,
    name: getName(object) ?? "",
    existing: false,
    isUnnamed: false,
    ignored: [],
    object,
    ...more,
  };
}

/** An object, in namespace one if its kind has namespaces. */
export function objectOf(kind: string, name: string, more: JsonObject = {}): JsonObject {
  const { apiVersion, namespaced } = kinds.find((one) => one.kind === kind) ?? {
    apiVersion: "v1",
    namespaced: true,
  };
  const { metadata, ...rest } = more;
  const own = { name, ...(namespaced ? { namespace: "one" } : {}) };
  return {
    apiVersion,
    kind,
    metadata: { ...own, ...(metadata as JsonObject | undefined) },
    ...rest,
  };
}

/** The StatefulSet of a front-end whose pod has this specification. */
export function frontEndOf(pod: JsonObject = {}, name = "one", more: JsonObject = {}): JsonObject {
  const labels = {
    "app.kubernetes.io/name": "opennebula",
    "app.kubernetes.io/instance": name,
    ...more,
  };
  return objectOf("StatefulSet", name, {
    metadata: { labels },
    spec: { template: { metadata: { labels }, spec: pod } },
  });
}

/** An image that is built. */
export function buildOf(name: string, push = true): ImageBuild {
  const [dockerfile, platform, registry] = [undefined, undefined, undefined];
  return { name, context: ".", dockerfile, platform, args: {}, registry, push };
}

/** An object without the kinds of its claims, which the cluster adds and no program declares. */
export function withPlainTemplates(object: JsonObject): JsonObject {
  const claims = getObjects(object, "spec", "volumeClaimTemplates");
  if (claims.length === 0) return object;
  const volumeClaimTemplates = claims.map(({ apiVersion: _, kind: __, ...claim }) => claim);
  return { ...object, spec: { ...getObject(object, "spec"), volumeClaimTemplates } };
}
