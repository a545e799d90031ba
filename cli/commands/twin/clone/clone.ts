import { randomBytes } from "node:crypto";
import { PassThrough } from "node:stream";
import { type Absence, watchFrontEnds } from "../../../lib/frontend/downtimeMonitor";
import { type Address, type Api, ApiError } from "../../../lib/kubernetes/client";
import { Text } from "../../../lib/kubernetes/execStreams";
import {
  isReady,
  obstacleOf,
  type PodProblem,
  problemOf,
  runs,
} from "../../../lib/kubernetes/podStatus";
import { Failure } from "../../../lib/util/errors";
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

/** A pod of the twin can't start, and another try wouldn't help. */
export class StartFailure extends Error {}

/** A copy of a front-end in a namespace of its own. */
export class Twin {
  readonly pod: Address;
  private readonly place: Address;
  /** That of its oneadmin. */
  readonly password = randomBytes(9).toString("base64url");
  /** What closes its network. */
  network: Network = { isCutOff: true };

  constructor(
    readonly api: Api,
    readonly user: User,
    readonly name: string,
    /** Several copies of a front-end can exist at once. */
    readonly namespace = `${name}-twin-${randomBytes(4).toString("hex")}`,
  ) {
    this.pod = { apiVersion: "v1", kind: "Pod", name: `${name}-0`, namespace };
    this.place = { apiVersion: "v1", kind: "Namespace", name: namespace };
  }

  /** Makes the namespace, which lets nothing in or out. */
  async settle({ namespace: of, declared, running }: Subject): Promise<void> {
    await this.api.apply(twinNamespace(this.namespace, of, true)).catch(explainRights);
    for (const release of [declared, running]) await this.copyLogins(of, release);
    const container = cutOff({}, declared);
    const spec = { containers: [container], volumes: [{ name: "tmp", emptyDir: {} }] };
    const metadata = { name: "dry-run", namespace: this.namespace };
    try {
      await this.api.dryRunCreate({ apiVersion: "v1", kind: "Pod", metadata, spec });
    } catch {
      await this.api.apply(twinNamespace(this.namespace, of, false));
      const isClosed = await closesNetwork(this, this.namespace, declared);
      this.network = { isCutOff: false, isClosed };
    }
    await this.apply(closedNetwork(this.namespace));
  }

  /** Copies the logins to registries. Only nodes use them, and no container sees them. */
  private async copyLogins(
    from: string,
    { pullSecrets = [] }: Partial<Release> = {},
  ): Promise<void> {
    for (const name of pullSecrets) {
      const place = { apiVersion: "v1", kind: "Secret", name };
      const { type = "", data = {} } = (await this.api.find({ ...place, namespace: from })) ?? {};
      const metadata = { name, namespace: this.namespace };
      await this.api.apply({ apiVersion: "v1", kind: "Secret", metadata, type, data });
    }
  }

  async apply(objects: readonly JsonObject[]): Promise<void> {
    for (const object of objects) await this.api.apply(object);
  }

  /** Brings the backup, for which the first pod waits. */
  async receive(source: BackupSource, stage: Stage): Promise<Backup> {
    await this.until(stage, (pod) => runs(pod, "twin"));
    const line = new PassThrough();
    const [stdout, stderr] = [new Text(), new Text()];
    const command = ["/usr/local/bin/entrypoint", "twin-receive"];
    const streams = { stdin: line, stdout, stderr };
    const received = this.api.run(this.pod, "twin", command, streams).then((code) => {
      if (code !== 0) throw new Error(`The backup can't be written: ${stderr.text.trim()}`);
    });
    const [backup] = await unlessInterrupted(Promise.all([source.send(line), received]), this.user);
    return backup;
  }

  /** Waits until the pod of a stage works. */
  ready(stage: Stage): Promise<JsonObject> {
    return this.until(stage, isReady);
  }

  /**
   * Changes the pod into that of another stage, and tells for how many seconds none was ready, as `up` does. It gets the backup
   * again where it has to begin with that; the way from here doesn't count.
   */
  async change(
    objects: readonly JsonObject[],
    stage: Stage,
    source?: BackupSource,
  ): Promise<number> {
    const set = objects.find((object) => object["kind"] === "StatefulSet") ?? {};
    const end = await watchFrontEnds(this.api, [{ inputs: set }]);
    let pod: JsonObject = {};
    let watched: Absence[];
    let bringing = 0;
    try {
      await this.apply(objects);
      if (source !== undefined) {
        await this.until(stage, (one) => runs(one, "twin"));
        const begun = performance.now();
        await this.receive(source, stage);
        bringing = (performance.now() - begun) / 1000;
      }
      pod = await this.ready(stage);
    } finally {
      watched = await end();
    }
    const log = await this.api.log(this.pod, { container: "prepare", timestamps: true });
    return (watched[0]?.seconds ?? 0) - bringing - ownSeconds(pod, stage, log);
  }

  /** Output of a command beside oned. */
  run(command: readonly string[]): Promise<string> {
    return unlessInterrupted(this.api.output(this.pod, "oned", command), this.user);
  }

  /** Log of oned's container, also of its last try before this one. */
  async log(): Promise<string> {
    const options = { container: "oned", timestamps: true };
    const former = this.api.log(this.pod, { ...options, previous: true });
    const now = await this.api.log(this.pod, options);
    return `${await former.catch(() => "")}\n${now}`;
  }

  async remove(): Promise<void> {
    for (const left of await removeNamespace(this.api, this.place)) this.user.say(left);
  }

  /** The reason of a problem, with the line of the log that it refers to. */
  private async explained({ container = "", text }: PodProblem): Promise<string> {
    const reference = ", for the reason above";
    if (!text.includes(reference)) return text;
    const log = [true, false].map((previous) =>
      this.api.log(this.pod, { container, previous, tailLines: 20 }).catch(() => ""),
    );
    const lines = (await Promise.all(log)).join("\n").split("\n");
    const above = lines[lines.findIndex((line) => line.includes(text)) - 1] ?? "";
    return text.replace(reference, ` (${above.trim()})`);
  }

  private until(stage: Stage, test: (pod: JsonObject) => boolean): Promise<JsonObject> {
    return awaitedPod(this.user, async () => {
      // A busy API server misses an answer now and then.
      const pod = await this.api.find(this.pod).catch(() => ({}));
      if (pod === undefined) return this.refusal();
      if (textAt(pod, "metadata", "annotations", stageAnnotation) !== stage) return undefined;
      if (test(pod)) return pod;
      const problem = problemOf(pod);
      if (problem?.state !== "failed") return obstacleOf(problem);
      throw new StartFailure(await this.explained(problem));
    });
  }

  /** Reason why there is no pod; undefined if it may come. */
  private async refusal(): Promise<string | undefined> {
    const place = await this.api.find(this.place).catch(() => ({}));
    if (place === undefined || textAt(place, "status", "phase") === "Terminating") {
      throw new Error("Somebody has deleted the copy meanwhile; run the command again.");
    }
    const events = await this.api.list("v1", "Event", this.namespace).catch(() => []);
    const last = events.filter((event) => event["reason"] === "FailedCreate").at(-1);
    return last && `the cluster refuses its pod: ${textAt(last, "message") ?? ""}`;
  }
}

function explainRights(error: unknown): never {
  if (!(error instanceof ApiError && error.code === 403)) throw error;
  throw new Failure(
    `The copy needs a namespace of its own, and your account may not make one (${error.message}); ask an administrator of the cluster to run the command, or for the right to.`,
  );
}
