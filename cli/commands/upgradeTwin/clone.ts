import { randomBytes } from "node:crypto";
import { PassThrough } from "node:stream";
import { CodedError } from "../../../components/util";
import { type Downtime, monitorDowntime } from "../../lib/frontend/downtime";
import { entrypoint } from "../../lib/frontend/entrypoint";
import { findLogPhase, inlineCause, parseStartFailure } from "../../lib/frontend/output";
import { ApiError, type KubeApi, type ObjectRef, toObjectRef } from "../../lib/kubernetes/client";
import type { KubeObject, Namespace, Pod } from "../../lib/kubernetes/kinds";
import { getAnnotation, getLabel, getObjectKey, isTerminating } from "../../lib/kubernetes/objects";
import {
  diagnosePod,
  getContainerStartTime,
  getRestartCount,
  getStartBlocker,
  isContainerRunning,
  isReady,
  type PodProblem,
} from "../../lib/kubernetes/pods";
import { TextSink } from "../../lib/kubernetes/streams";
import { listFrontEndStatefulSets, type DesiredState } from "../../lib/pulumi/desiredState";
import { raceInterrupt, type InterruptibleSession } from "../../lib/temporary/interrupts";
import { copyPullSecret, deleteCloneNamespace } from "../../lib/temporary/namespace";
import { UsageError } from "../../lib/util/errors";
import type { CloneBackup, BackupSource } from "./backupReader";
import { verifyNetworkPolicies } from "./isolation";
import {
  backupReaderLabel,
  buildCloneNamespace,
  buildDenyAllPolicies,
  buildIsolationContainer,
  cloneLabel,
  type CloneStage,
  stageAnnotation,
} from "./manifests";
import { waitForPod } from "./pod";
import type { CloneIsolation } from "./report";
import type { UpgradeTarget } from "./targets";

/** Thrown if the clone's pod can't start and a retry wouldn't help. */
export class CloneStartError extends Error {}

/** An isolated clone of a front-end in a dedicated namespace. */
export class FrontEndClone {
  readonly pod: ObjectRef<"Pod">;
  private readonly namespaceRef: ObjectRef<"Namespace">;
  /** Password of the clone's oneadmin. */
  readonly password = randomBytes(9).toString("base64url");
  /** How the clone is isolated from the network: by disabled interfaces or by NetworkPolicies. */
  network: CloneIsolation = { isCutOff: true };

  constructor(
    readonly api: KubeApi,
    readonly session: InterruptibleSession,
    readonly name: string,
    /** The namespace has a random suffix, so that several clones of a front-end can coexist. */
    readonly namespace = `${name}-twin-${randomBytes(4).toString("hex")}`,
  ) {
    this.pod = { apiVersion: "v1", kind: "Pod", name: `${name}-0`, namespace };
    this.namespaceRef = { apiVersion: "v1", kind: "Namespace", name: namespace };
  }

  /** Creates the namespace and blocks all ingress and egress. */
  async createNamespace({ namespace: origin, declared, running }: UpgradeTarget): Promise<void> {
    await this.api.apply(buildCloneNamespace(this.namespace, origin, true)).catch(explainForbidden);
    // Only the kubelet uses the pull Secrets; they aren't mounted in any container.
    for (const name of [declared, running].flatMap((release) => release?.pullSecrets ?? [])) {
      await copyPullSecret(this.api, name, origin, this.namespace);
    }
    const container = buildIsolationContainer({}, declared);
    const spec = { containers: [container], volumes: [{ name: "tmp", emptyDir: {} }] };
    const metadata = { name: "dry-run", namespace: this.namespace };
    try {
      await this.api.dryRunCreate({ apiVersion: "v1", kind: "Pod", metadata, spec });
    } catch {
      await this.api.apply(buildCloneNamespace(this.namespace, origin, false));
      const isClosed = await verifyNetworkPolicies(this, this.namespace, declared);
      this.network = { isCutOff: false, isClosed };
    }
    await this.apply(buildDenyAllPolicies(this.namespace));
  }

  async apply(objects: readonly KubeObject[]): Promise<void> {
    for (const object of objects) await this.api.apply(object);
  }

  /** Streams the backup into the `twin` init container, which waits for it. */
  async receiveBackup(source: BackupSource, stage: CloneStage): Promise<CloneBackup> {
    await this.waitUntil(stage, (pod) => isContainerRunning(pod, "twin"));
    const pipe = new PassThrough();
    const stderr = new TextSink();
    const streams = { stdin: pipe, stdout: new TextSink(), stderr };
    const command = [entrypoint, "twin-receive"];
    const received = this.api.run(this.pod, "twin", command, streams).then((code) => {
      if (code === 0) return;
      const reason = stderr.text.trim();
      throw new CodedError("BackupUnwritable", `The clone can't store the backup: ${reason}`);
    });
    const [backup] = await raceInterrupt(Promise.all([source.send(pipe), received]), this.session);
    return backup;
  }

  /** Waits until the pod of the given stage is ready. */
  waitUntilReady(stage: CloneStage): Promise<Pod> {
    return this.waitUntil(stage, isReady);
  }

  /**
   * Rolls the pod over to another stage and returns the downtime in seconds, measured as `up` does. If `source` is
   * given, the backup is streamed again; the transfer doesn't count as downtime.
   */
  async rollOut(objects: readonly KubeObject[], stage: CloneStage, source?: BackupSource) {
    const statefulSet = objects.find((object) => object.kind === "StatefulSet") ?? {};
    const stopMonitor = await monitorDowntime(this.api, [{ inputs: statefulSet }]);
    let pod: Pod = {};
    let downtimes: Downtime[];
    let transferSeconds = 0;
    try {
      await this.apply(objects);
      if (source !== undefined) {
        await this.waitUntil(stage, (current) => isContainerRunning(current, "twin"));
        const startTime = performance.now();
        await this.receiveBackup(source, stage);
        transferSeconds = (performance.now() - startTime) / 1000;
      }
      pod = await this.waitUntilReady(stage);
    } finally {
      downtimes = await stopMonitor();
    }
    const log = await this.api.log(this.pod, { container: "prepare", timestamps: true });
    return (downtimes[0]?.seconds ?? 0) - transferSeconds - getStartupOverhead(pod, stage, log);
  }

  /** Runs a command in the oned container and returns its stdout. */
  run(command: readonly string[]): Promise<string> {
    return raceInterrupt(this.api.output(this.pod, "oned", command), this.session);
  }

  /** Returns the log of the oned container, including the log of its previous run. */
  async readLog(): Promise<string> {
    const options = { container: "oned", timestamps: true };
    const previous = this.api.log(this.pod, { ...options, previous: true });
    const current = await this.api.log(this.pod, options);
    return `${await previous.catch(() => "")}\n${current}`;
  }

  async remove(): Promise<void> {
    for (const message of await deleteCloneNamespace(this.api, this.namespaceRef)) {
      this.session.log(message);
    }
  }

  /** Returns why the clone's pod failed to start, with the relevant line of the container's log. */
  private describeProblem({ container = "", text }: PodProblem): Promise<string> {
    const readLog = (previous: boolean) =>
      this.api.log(this.pod, { container, previous, tailLines: 20 }).catch(() => "");
    return inlineCause(text, async () => `${await readLog(true)}\n${await readLog(false)}`);
  }

  private waitUntil(stage: CloneStage, predicate: (pod: Pod) => boolean): Promise<Pod> {
    return waitForPod(this.session, async () => {
      // Ignore a failed request and poll again, because a busy API server occasionally fails one.
      const pod = await this.api.find(this.pod).catch((): Pod => ({}));
      if (pod === undefined) return this.explainMissingPod();
      if (getAnnotation(pod, stageAnnotation) !== stage) return undefined;
      if (predicate(pod)) return pod;
      const problem = diagnosePod(pod);
      if (problem === undefined || !hasFailed(pod, problem)) return getStartBlocker(problem);
      throw new CloneStartError(await this.describeProblem(problem));
    });
  }

  /** Returns why the pod can't be created, or undefined if it may still appear. */
  private async explainMissingPod(): Promise<string | undefined> {
    const namespace = await this.api.find(this.namespaceRef).catch((): Namespace => ({}));
    if (namespace === undefined || namespace.status?.phase === "Terminating") {
      throw new CodedError("CloneDeleted", "The clone was deleted. Run the command again.");
    }
    const events = await this.api.list("v1", "Event", this.namespace).catch(() => []);
    const last = events.filter((event) => event.reason === "FailedCreate").at(-1);
    return last && `the cluster rejected its pod: ${last.message ?? ""}`;
  }
}

/** Returns true if a pod can't start, or if oned's drivers keep timing out until restarts are minutes apart. */
function hasFailed(pod: Pod, { state, container, text }: PodProblem): boolean {
  if (state === "failed") return true;
  return parseStartFailure(text).code === "DriverTimeout" && getRestartCount(pod, container) >= 6;
}

function explainForbidden(error: unknown): never {
  if (!(error instanceof ApiError && error.code === 403)) throw error;
  throw new UsageError(
    "NamespaceForbidden",
    `The clone needs a dedicated namespace, but you don't have permission to create one (${error.message}). Ask a cluster administrator to run the command or to grant the permission.`,
  );
}

/**
 * Returns the seconds of startup that only a clone needs: network isolation, the database sidecar, and the setup of
 * simulated drivers. `log` is the log of the `prepare` container, with timestamps.
 */
export function getStartupOverhead(pod: Pod, stage: CloneStage, log: string): number {
  const first = ["cut-off", "server", "twin"]
    .map((name) => getContainerStartTime(pod, name))
    .find(Boolean);
  // Don't count the restore during a rollback as overhead, because a real front-end needs that time too.
  const next = getContainerStartTime(pod, stage === "back" ? "twin" : "prepare");
  const before = first === undefined || next === undefined ? 0 : next - first;
  return before / 1000 + (findLogPhase(log, "simulation")?.seconds ?? 0);
}

/** Lists the clone namespaces and backup reader pods of a stack's front-ends. */
export async function findClones(api: KubeApi, stack: DesiredState): Promise<ObjectRef[]> {
  const origins = new Set(
    listFrontEndStatefulSets(stack).map((frontEnd) => getObjectKey(frontEnd).namespace),
  );
  const namespaces = await api.list("v1", "Namespace");
  const clones = namespaces.filter((object) => origins.has(getLabel(object, cloneLabel) ?? ""));
  const pods = await Promise.all([...origins].map((origin) => api.list("v1", "Pod", origin)));
  const readers = pods.flat().filter((pod) => getLabel(pod, backupReaderLabel) !== undefined);
  return [...clones, ...readers].filter((object) => !isTerminating(object)).map(toObjectRef);
}

/** Deletes all clones of a stack, including those still in use by another command, and returns a summary. */
export async function deleteClones(api: KubeApi, stack: DesiredState): Promise<string> {
  const found = await findClones(api, stack);
  const warnings: string[] = [];
  for (const ref of found) {
    if (ref.kind === "Namespace") warnings.push(...(await deleteCloneNamespace(api, ref)));
    else await api.remove(ref);
  }
  const names = found.map(({ kind, name }) => `${kind.toLowerCase()} ${name}`);
  return names.length === 0
    ? "There are no clones of this stack in the cluster.\n"
    : [`Deleted: ${names.join(", ")}.`, ...warnings, ""].join("\n");
}
