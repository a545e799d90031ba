import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { createInterface } from "node:readline";
import { eventually } from "../util/eventually";
import {
  type CommandOptions,
  type CommandResult,
  runForOutput,
  runCommand,
} from "../util/runCommand";

/** Runs kubectl against the current context. A failure is returned, not thrown. */
export function tryKubectl(
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  return runCommand("kubectl", args, options);
}

/** Runs kubectl and returns its stdout. Throws if the command fails. */
export function kubectl(args: readonly string[], options: CommandOptions = {}): Promise<string> {
  return runForOutput("kubectl", args, options);
}

/** Reads an object, or returns undefined if it doesn't exist. */
export async function findKubeObject<T>(args: readonly string[]): Promise<T | undefined> {
  const text = await kubectl(["get", "--ignore-not-found", "-o", "json", ...args]);
  return text.trim() === "" ? undefined : (JSON.parse(text) as T);
}

/** Reads objects through a JSONPath template, such as "{.metadata.uid}". */
export function readJsonPath(template: string, ...objects: readonly string[]): Promise<string> {
  return kubectl(["get", "-o", `jsonpath=${template}`, ...objects]);
}

/**
 * Watches objects through a one-line JSONPath template until a line matches, and throws with `description` on timeout.
 * A watch is cheaper than polling, because each kubectl start costs 0.1 s of CPU time.
 */
export async function watchUntil(
  description: string,
  predicate: (line: string) => boolean,
  seconds: number,
  template: string,
  ...objects: readonly string[]
): Promise<void> {
  const deadline = Date.now() + seconds * 1000;
  const args = ["get", "--watch", "-o", `jsonpath=${template}{"\\n"}`, ...objects];
  // Restart the watch if the API server closes it early.
  for (let remainingMs = seconds * 1000; remainingMs > 0; remainingMs = deadline - Date.now()) {
    const stdio = ["ignore", "pipe", "ignore"] as const;
    const child = spawn("kubectl", args, {
      stdio: [...stdio],
      timeout: remainingMs,
      killSignal: "SIGKILL",
    });
    try {
      for await (const line of createInterface(child.stdout)) if (predicate(line)) return;
    } finally {
      child.kill("SIGKILL");
    }
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
  throw new Error(`Timed out after ${seconds} s waiting until ${description}`);
}

/** Serializes objects as a List for kubectl's stdin. */
export function serializeList(objects: readonly object[]): string {
  return JSON.stringify({ apiVersion: "v1", kind: "List", items: objects });
}

/**
 * Applies manifests with server-side apply, as Pulumi does. Client-side apply merges ports by number alone, so removing
 * a UDP port would also remove the TCP port with the same number.
 */
export async function applyManifests(manifests: readonly object[]): Promise<void> {
  const input = serializeList(manifests);
  await kubectl(["apply", "--server-side", "--force-conflicts", "-f", "-"], { input });
}

/** Creates StorageClasses with these settings and the provisioner of the cluster's first StorageClass. */
export async function createStorageClasses(
  names: readonly string[],
  settings: object,
): Promise<void> {
  const provisioner = await readJsonPath("{.items[0].provisioner}", "storageclass");
  const kind = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass" };
  const common = { ...kind, provisioner, volumeBindingMode: "WaitForFirstConsumer", ...settings };
  await applyManifests(names.map((name) => ({ ...common, metadata: { name } })));
}

/** Runs a CronJob's Job now, and returns its log. Throws if the Job fails. */
export async function runJob(namespace: string, cronJob: string, job = "now"): Promise<string> {
  await kubectl(["create", "job", "-n", namespace, `--from=cronjob/${cronJob}`, job]);
  return waitForJob(namespace, job);
}

/** Waits for a Job to finish, and returns its log. Throws if the Job fails. */
export async function waitForJob(namespace: string, job: string): Promise<string> {
  const jobArgs = ["-n", namespace, `job/${job}`];
  const isFinished = (conditions: string): boolean => /\b(Complete|Failed)\b/.test(conditions);
  const conditions = "{.status.conditions[?(@.status=='True')].type}";
  await watchUntil(`Job ${job} finishes`, isFinished, 590, conditions, ...jobArgs);
  const log = await kubectl(["logs", ...jobArgs]);
  if ((await readJsonPath("{.status.succeeded}", ...jobArgs)) !== "1") {
    throw new Error(`Job ${job} failed:\n${log}`);
  }
  return log;
}

/** Creates a pod and waits until it is ready. */
export async function startPod(namespace: string, name: string, spec: object): Promise<void> {
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { name, namespace }, spec };
  await kubectl(["create", "-f", "-"], { input: JSON.stringify(pod) });
  const ready = ["--for=condition=Ready", "--timeout=120s"];
  await kubectl(["wait", "-n", namespace, `pod/${name}`, ...ready]);
}

/** Force-deletes a pod to simulate the loss of its node. */
export async function forceDeletePod({ namespace, pod }: ContainerRef): Promise<void> {
  const forceFlags = ["--force", "--grace-period=0", "--wait=false"];
  await kubectl(["delete", "pod", "-n", namespace, pod, ...forceFlags]);
}

/** Identifies a container in a pod. */
export interface ContainerRef {
  namespace: string;
  pod: string;
  container?: string;
}

const buildExecArgs = ({ namespace, pod, container }: ContainerRef, script: string): string[] => {
  const targetArgs = ["-n", namespace, pod, ...(container === undefined ? [] : ["-c", container])];
  return ["exec", "-i", ...targetArgs, "--", "bash", "-c", script];
};

/** Runs a script in a container. */
export function tryExecInPod(
  target: ContainerRef,
  script: string,
  input = "",
): Promise<CommandResult> {
  return tryKubectl(buildExecArgs(target, script), { input });
}

/** Runs a script in a container and returns its trimmed stdout. Throws if the script fails. */
export async function execInPod(target: ContainerRef, script: string, input = ""): Promise<string> {
  return (await kubectl(buildExecArgs(target, script), { input })).trim();
}

/** Creates a namespace for the duration of the suite, and returns its name. */
export function useNamespace(prefix: string, labels: object = {}): string {
  const name = `${prefix}-${randomBytes(4).toString("hex")}`;
  before(() =>
    applyManifests([{ apiVersion: "v1", kind: "Namespace", metadata: { name, labels } }]),
  );
  after(() => removeNamespace(name));
  return name;
}

/** Deletes a namespace, and waits until it is gone. Its retained volumes stay. */
export async function deleteNamespace(name: string): Promise<void> {
  await kubectl(["delete", "namespace", name, "--ignore-not-found", "--wait=false"]);
  // The controller checks again after half of the pods' termination grace period, or when the namespace changes.
  const annotate = () => ["annotate", "--overwrite", "namespace", name, `polled=${Date.now()}`];
  const isGone = async (): Promise<boolean> => {
    await runCommand("kubectl", annotate());
    return (await findKubeObject(["namespace", name])) === undefined;
  };
  await eventually(`namespace ${name} is gone`, isGone, 600, 2000);
}

/** Deletes a namespace and its retained volumes, without waiting. */
export async function removeNamespace(name: string): Promise<void> {
  const retained = `{range .items[?(@.metadata.annotations.opennebula-kubernetes/previous-reclaim-policy)]}{.spec.claimRef.namespace} {.metadata.name}{"\\n"}{end}`;
  const lines = (await readJsonPath(retained, "pv")).split("\n").map((line) => line.split(" "));
  const volumes = lines.flatMap(([namespace, volume = ""]) => (namespace === name ? [volume] : []));
  const patch = '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}';
  if (volumes.length > 0) await kubectl(["patch", "pv", ...volumes, "-p", patch]);
  await kubectl(["delete", "namespace", name, "--ignore-not-found", "--wait=false"]);
}
