import { basename } from "node:path";
import * as v from "valibot";
import { getLibraryPath } from "../../../components/util";
import { listHostsCommand } from "../../lib/frontend/hypervisors";
import { type FrontEndKey, inferStatefulSet } from "../../lib/frontend/location";
import { type KubeApi, type ObjectRef, toObjectRef } from "../../lib/kubernetes/client";
import { findCommandPod } from "../../lib/kubernetes/frontEnd";
import type { Pod } from "../../lib/kubernetes/kinds";
import { getName } from "../../lib/kubernetes/objects";
import { isContainerRunning } from "../../lib/kubernetes/pods";
import { type JsonObject, mapObject, tryParseJson } from "../../lib/util/json";
import {
  anyJson,
  anyObject,
  dictionaryOf,
  maybe,
  parseShape,
  recordOf,
  type Shape,
} from "../../lib/util/shape";
import type { Collector } from "./collector";
import { extractFromFile, extractNamed } from "./redaction/secrets";

/** File names by the name of an OpenNebula pool in the output of docker/library/status/diagnostics.rb. */
const poolFiles: Readonly<Record<string, string>> = {
  host: "host-details",
  datastore: "datastores",
  vm: "vms",
  image: "images",
  zone: "zones",
};

/** The number of VMs and of images at which docker/library/status/diagnostics.rb stops. */
const maxPoolSize = 5000;

// The outputs of that script. A part that it can't read is missing, and has an entry in `errors`.
const replicaShape = v.objectWithRest(
  {
    errors: recordOf(v.string()),
    files: recordOf(v.string()),
    secrets: maybe(dictionaryOf(v.string())),
  },
  anyJson,
);
const poolsShape = v.objectWithRest({ errors: recordOf(v.string()) }, v.array(anyObject));

export const hostsPath = "opennebula/hosts.yaml";
export const checkPath = "opennebula/consistency-check.yaml";

/** Collects each replica's Raft state and disk usage, and OpenNebula's objects and last consistency check. */
export async function collectOpenNebulaState(
  collector: Collector,
  api: KubeApi,
  frontEnd: FrontEndKey,
  replicas: readonly Pod[],
): Promise<void> {
  const states = new Map(
    replicas.map((pod) => [getName(pod), collectReplica(collector, api, pod)]),
  );
  const leader = await collector.attempt("opennebula/", async () => {
    const { name } = await findCommandPod(api, inferStatefulSet(frontEnd, replicas));
    const pod = replicas.find((replica) => getName(replica) === name) ?? replicas[0];
    if (pod === undefined) throw new Error("no front-end pod is available");
    return pod;
  });
  const [pools] = await Promise.all([
    leader && collectPools(collector, api, leader),
    leader && collectHosts(collector, api, leader),
    ...states.values(),
  ]);
  if (pools !== true) collector.unreadSecrets.add("OpenNebula's templates");
  const check = (await states.get(leader && getName(leader)))?.["/run/one/check.json"];
  const reason = "the leader is unavailable, or hasn't run a check since it started";
  if (check === undefined) collector.addFailure(checkPath, reason);
  else collector.documents.set(checkPath, check);
}

async function collectReplica(collector: Collector, api: KubeApi, pod: Pod) {
  const path = `replicas/${getName(pod)}.yaml`;
  // Fall back to the sshd container, because a crashing oned container may have exited since the pod was listed.
  const result = await collector.attempt(path, () =>
    runDiagnostics(replicaShape, api, pod, ["oned", "sshd"]).catch(() =>
      runDiagnostics(replicaShape, api, pod, ["sshd", "oned"]),
    ),
  );
  if (result?.secrets === undefined) {
    collector.unreadSecrets.add("the passwords on the data volume");
  }
  if (result === undefined) return undefined;
  const { secrets = {}, errors, files, ...state } = result;
  for (const [file, text] of Object.entries(secrets)) {
    collector.addSecrets(extractFromFile(basename(file), text));
  }
  addErrors(collector, errors, (part) => `${path} (${part})`);
  const parsed = Object.fromEntries(
    Object.entries(files).map(([file, text]) => [file, tryParseJson(text) ?? text]),
  );
  collector.documents.set(path, { ...state, files: parsed });
  return parsed;
}

/** Collects OpenNebula's objects. Returns true if the secrets in the host and datastore templates are known. */
async function collectPools(collector: Collector, api: KubeApi, pod: Pod): Promise<boolean> {
  const getPath = (pool: string) => `opennebula/${poolFiles[pool] ?? pool}.yaml`;
  const item = Object.keys(poolFiles).map(getPath).join(", ");
  // Prefer the sshd container, so that a large pool doesn't count against oned's memory limit.
  const result = await collector.attempt(item, () =>
    runDiagnostics(poolsShape, api, pod, ["sshd", "oned"], "cloud"),
  );
  if (result === undefined) return false;
  addErrors(collector, result.errors, getPath);
  for (const pool of Object.keys(poolFiles)) {
    const objects = result[pool];
    if (objects === undefined) continue;
    collector.addSecrets(extractNamed(objects));
    const filter = (object: JsonObject) =>
      mapObject(object, (value, key) =>
        key === "TEMPLATE" ? collector.allowlist.filterTemplate(value) : value,
      );
    collector.documents.set(getPath(pool), objects.map(filter));
    if (objects.length === maxPoolSize) {
      collector.addTruncation(getPath(pool), `the first ${maxPoolSize}`);
    }
  }
  return "host" in result && "datastore" in result;
}

async function collectHosts(collector: Collector, api: KubeApi, pod: Pod): Promise<void> {
  await collector.attempt(hostsPath, async () => {
    const output = await api.output(...findContainer(pod, ["sshd", "oned"]), listHostsCommand);
    collector.documents.set(hostsPath, parseShape(anyJson, output, "the pod's list of hosts"));
  });
}

async function runDiagnostics<T>(
  shape: Shape<T>,
  api: KubeApi,
  pod: Pod,
  containers: readonly string[],
  ...args: string[]
) {
  const command = ["ruby", getLibraryPath("status/diagnostics.rb"), ...args];
  const output = await api.output(...findContainer(pod, containers), command);
  return parseShape(shape, output, "the pod's diagnostics");
}

function findContainer(pod: Pod, containers: readonly string[]): [ObjectRef, string] {
  const container = containers.find((name) => isContainerRunning(pod, name));
  if (container !== undefined) return [toObjectRef(pod), container];
  throw new Error(`pod ${getName(pod)} runs neither oned nor sshd`);
}

function addErrors(
  collector: Collector,
  errors: Readonly<Record<string, string>>,
  getItem: (part: string) => string,
): void {
  for (const [part, reason] of Object.entries(errors)) {
    collector.addFailure(getItem(part), reason);
  }
}
