import { randomBytes } from "node:crypto";
import { PassThrough } from "node:stream";
import { CodedError } from "../../../../components/util";
import { type Absence, watchFrontEnds } from "../../../lib/frontend/downtimeMonitor";
import { entrypoint } from "../../../lib/frontend/execRole";
import { inlineCause } from "../../../lib/frontend/imageOutput";
import { type Address, type Api, ApiError } from "../../../lib/kubernetes/client";
import { Text } from "../../../lib/kubernetes/execStreams";
import {
  isReady,
  obstacleOf,
  type PodProblem,
  problemOf,
  runs,
} from "../../../lib/kubernetes/podStatus";
import { UsageError } from "../../../lib/util/errors";
import { type JsonObject, textAt } from "../../../lib/util/json";
import type { Backup, BackupSource } from "../backup/source";
import { removeNamespace } from "../cleanup";
import type { Release, Subject } from "../context";
import { unlessInterrupted, type User } from "../interrupt";
import type { Network } from "../report/report";
import { ownSeconds } from "../report/startupOverhead";
import { closedNetwork, cutOff, stageAnnotation, type Stage, twinNamespace } from "./manifests";
import { closesNetwork } from "./networkPolicyCheck";
import { awaitedPod } from "./waitForPod";

/** Thrown if the clone's pod can't start and a retry wouldn't help. */
export class StartFailure extends Error {}

/** An isolated clone of a front-end in a dedicated namespace. */
export class Twin {
  readonly pod: Address;
  private readonly place: Address;
  /** Password of the clone's oneadmin. */
  readonly password = randomBytes(9).toString("base64url");
  /** How the clone is isolated from the network. */
  network: Network = { isCutOff: true };

  constructor(
    readonly api: Api,
    readonly user: User,
    readonly name: string,
    /** Random, so that several clones of a front-end can coexist. */
    readonly namespace = `${name}-twin-${randomBytes(4).toString("hex")}`,
  ) {
    this.pod = { apiVersion: "v1", kind: "Pod", name: `${name}-0`, namespace };
    this.place = { apiVersion: "v1", kind: "Namespace", name: namespace };
  }

  /** Creates the namespace and blocks all ingress and egress. */
  async settle({ namespace: origin, declared, running }: Subject): Promise<void> {
    await this.api.apply(twinNamespace(this.namespace, origin, true)).catch(explainForbidden);
    for (const release of [declared, running]) await this.copyLogins(origin, release);
    const container = cutOff({}, declared);
    const spec = { containers: [container], volumes: [{ name: "tmp", emptyDir: {} }] };
    const metadata = { name: "dry-run", namespace: this.namespace };
    try {
      await this.api.dryRunCreate({ apiVersion: "v1", kind: "Pod", metadata, spec });
    } catch {
      await this.api.apply(twinNamespace(this.namespace, origin, false));
      const isClosed = await closesNetwork(this, this.namespace, declared);
      this.network = { isCutOff: false, isClosed };
    }
    await this.apply(closedNetwork(this.namespace));
  }

  /** Copies the image pull Secrets. Only the kubelet uses them; they aren't mounted in any container. */
  private async copyLogins(from: string, release: Release | undefined): Promise<void> {
    for (const name of release?.pullSecrets ?? []) {
      const ref = { apiVersion: "v1", kind: "Secret", name };
      const { type = "", data = {} } = (await this.api.find({ ...ref, namespace: from })) ?? {};
      const metadata = { name, namespace: this.namespace };
      await this.api.apply({ apiVersion: "v1", kind: "Secret", metadata, type, data });
    }
  }

  async apply(objects: readonly JsonObject[]): Promise<void> {
    for (const object of objects) await this.api.apply(object);
  }

  /** Streams the backup into the `twin` init container, which waits for it. */
  async receive(source: BackupSource, stage: Stage): Promise<Backup> {
    await this.until(stage, (pod) => runs(pod, "twin"));
    const pipe = new PassThrough();
    const stderr = new Text();
    const streams = { stdin: pipe, stdout: new Text(), stderr };
    const command = [entrypoint, "twin-receive"];
    const received = this.api.run(this.pod, "twin", command, streams).then((code) => {
      if (code === 0) return;
      const reason = stderr.text.trim();
      throw new CodedError("BackupUnwritable", `The clone can't store the backup: ${reason}`);
    });
    const [backup] = await unlessInterrupted(Promise.all([source.send(pipe), received]), this.user);
    return backup;
  }

  /** Waits until the pod of the given stage is ready. */
  ready(stage: Stage): Promise<JsonObject> {
    return this.until(stage, isReady);
  }

  /**
   * Rolls the pod over to another stage and returns the downtime in seconds, measured as `up` does. If `source` is
   * given, the backup is streamed again; the transfer doesn't count as downtime.
   */
  async change(objects: readonly JsonObject[], stage: Stage, source?: BackupSource) {
    const statefulSet = objects.find((object) => object["kind"] === "StatefulSet") ?? {};
    const stopMonitor = await watchFrontEnds(this.api, [{ inputs: statefulSet }]);
    let pod: JsonObject = {};
    let downtimes: Absence[];
    let transferSeconds = 0;
    try {
      await this.apply(objects);
      if (source !== undefined) {
        await this.until(stage, (current) => runs(current, "twin"));
        const startTime = performance.now();
        await this.receive(source, stage);
        transferSeconds = (performance.now() - startTime) / 1000;
      }
      pod = await this.ready(stage);
    } finally {
      downtimes = await stopMonitor();
    }
    const log = await this.api.log(this.pod, { container: "prepare", timestamps: true });
    return (downtimes[0]?.seconds ?? 0) - transferSeconds - ownSeconds(pod, stage, log);
  }

  /** Runs a command in the oned container and returns its stdout. */
  run(command: readonly string[]): Promise<string> {
    return unlessInterrupted(this.api.output(this.pod, "oned", command), this.user);
  }

  /** Returns the log of the oned container, including the log of its previous run. */
  async log(): Promise<string> {
    const options = { container: "oned", timestamps: true };
    const previous = this.api.log(this.pod, { ...options, previous: true });
    const current = await this.api.log(this.pod, options);
    return `${await previous.catch(() => "")}\n${current}`;
  }

  async remove(): Promise<void> {
    for (const message of await removeNamespace(this.api, this.place)) this.user.say(message);
  }

  /** Returns a problem's message, including the log line that the message refers to. */
  private explained({ container = "", text }: PodProblem): Promise<string> {
    const readLog = (previous: boolean) =>
      this.api.log(this.pod, { container, previous, tailLines: 20 }).catch(() => "");
    return inlineCause(text, async () => `${await readLog(true)}\n${await readLog(false)}`);
  }

  private until(stage: Stage, predicate: (pod: JsonObject) => boolean): Promise<JsonObject> {
    return awaitedPod(this.user, async () => {
      // A busy API server occasionally fails a request.
      const pod = await this.api.find(this.pod).catch(() => ({}));
      if (pod === undefined) return this.refusal();
      if (textAt(pod, "metadata", "annotations", stageAnnotation) !== stage) return undefined;
      if (predicate(pod)) return pod;
      const problem = problemOf(pod);
      if (problem?.state !== "failed") return obstacleOf(problem);
      throw new StartFailure(await this.explained(problem));
    });
  }

  /** Returns why the pod can't be created, or undefined if it may still appear. */
  private async refusal(): Promise<string | undefined> {
    const namespace = await this.api.find(this.place).catch(() => ({}));
    if (namespace === undefined || textAt(namespace, "status", "phase") === "Terminating") {
      throw new CodedError("CloneDeleted", "The clone was deleted. Run the command again.");
    }
    const events = await this.api.list("v1", "Event", this.namespace).catch(() => []);
    const last = events.filter((event) => event["reason"] === "FailedCreate").at(-1);
    return last && `the cluster rejected its pod: ${textAt(last, "message") ?? ""}`;
  }
}

function explainForbidden(error: unknown): never {
  if (!(error instanceof ApiError && error.code === 403)) throw error;
  throw new UsageError(
    "NamespaceForbidden",
    `The clone needs a dedicated namespace, but you don't have permission to create one (${error.message}). Ask a cluster administrator to run the command or to grant the permission.`,
  );
}
