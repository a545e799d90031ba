import {
  type Cluster,
  describeFailure,
  getApiPath,
  getObjectPath,
  type ObjectReference,
} from "../kubernetes";
import type { Pod, StatefulSet } from "../kubeTypes";
import { startComponent } from "../pod";
import { getArray, isObject } from "../util";
import { readReplicas, type Replica } from "./availability";
import type { ObjectReader } from "./liveObjects";

/** Marks a StatefulSet whose update strategy is OnDelete only while an unavailable replica is repaired. */
export const pausedAnnotation = "opennebula-kubernetes/rollout-paused";

// Field manager with which we pause rollouts. Pulumi leaves the pause alone, as it doesn't manage `updateStrategy`.
const fieldManager = "opennebula-rollout";

const mergePatch = "application/merge-patch+json";

/** A request that the API server has rejected. */
class RequestError extends Error {
  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message);
  }
}

/** The state of a front-end's StatefulSet and of its replicas. */
export interface RolloutState {
  readonly replicas: readonly Replica[];
  /** The revision that is rolled out. Undefined until the controller has seen the latest change. */
  readonly revision: string | undefined;
  /**
   * "rolling" normally, "paused" while we repair a replica, and "manual" if the user has chosen the OnDelete strategy.
   */
  readonly mode: "rolling" | "paused" | "manual";
}

/** Reads and controls the rollout of a front-end's StatefulSet in the cluster. */
export class LiveStatefulSet implements ObjectReader {
  private readonly reference: ObjectReference;

  constructor(
    private readonly cluster: Pick<Cluster, "request">,
    private readonly name: string,
    private readonly namespace: string,
  ) {
    this.reference = { apiVersion: "apps/v1", kind: "StatefulSet", name, namespace };
  }

  /** Reads the rollout state. Returns undefined unless the StatefulSet exists and has several replicas. */
  async read(): Promise<RolloutState | undefined> {
    const live: StatefulSet | undefined = await this.find(this.reference);
    const { metadata, spec, status } = live ?? {};
    const count = spec?.replicas ?? 0;
    if (count < 2) return undefined;
    const isPaused = metadata?.annotations?.[pausedAnnotation] !== undefined;
    const isObserved = (status?.observedGeneration ?? 0) >= (metadata?.generation ?? 0);
    return {
      replicas: await readReplicas(this, {
        name: this.name,
        namespace: this.namespace,
        replicas: count,
      }),
      revision: isObserved ? status?.updateRevision : undefined,
      mode: spec?.updateStrategy?.type !== "OnDelete" ? "rolling" : isPaused ? "paused" : "manual",
    };
  }

  /** Pauses the rollout by switching to the OnDelete strategy. A pod that is deleted still gets the latest revision. */
  pause(): Promise<void> {
    return this.setStrategy({ type: "OnDelete", rollingUpdate: null }, "true");
  }

  /** Restores the default update strategy. */
  resume(): Promise<void> {
    return this.setStrategy({ type: "RollingUpdate", rollingUpdate: { partition: 0 } }, null);
  }

  /** Deletes the pod of a replica, unless the pod has been replaced since it was read. */
  async deletePod({ name, pod }: Replica): Promise<void> {
    const path = getObjectPath("Pod", name, this.namespace);
    const options = { preconditions: { uid: pod?.metadata?.uid } };
    await this.send("DELETE", path, [404, 409], options, "application/json");
  }

  /**
   * Fails the start Job if its pod is on one of these failed nodes. Pulumi would otherwise wait for the Job's deadline,
   * because a kubelet that is down never reports the end of a pod. The pod only reads, so a forced deletion is safe.
   */
  async failStartJobOn(nodes: readonly string[]): Promise<void> {
    const { namespace } = this;
    const pods: Pod[] = await this.list("v1", "Pod", namespace);
    for (const { metadata: { name = "", labels = {} } = {}, spec, status } of pods) {
      const isStart =
        labels["app.kubernetes.io/instance"] === this.name &&
        labels["app.kubernetes.io/component"] === startComponent;
      const isActive = status?.phase === "Pending" || status?.phase === "Running";
      if (!isStart || !isActive || !nodes.includes(spec?.nodeName ?? "")) continue;
      const job = getObjectPath("Job", labels["job-name"] ?? name, namespace);
      await this.send("PATCH", job, [404], { spec: { activeDeadlineSeconds: 1 } }, mergePatch);
      const pod = getObjectPath("Pod", name, namespace);
      await this.send("DELETE", pod, [404], { gracePeriodSeconds: 0 }, "application/json");
    }
  }

  find(reference: ObjectReference): Promise<object | undefined> {
    return this.send("GET", getApiPath(reference), [404]);
  }

  async list(apiVersion: string, kind: string, namespace?: string): Promise<object[]> {
    const list = await this.send("GET", getApiPath({ apiVersion, kind, namespace }), []);
    return getArray(list, "items").filter(isObject);
  }

  private async setStrategy(updateStrategy: object, paused: string | null): Promise<void> {
    const patch = {
      metadata: { annotations: { [pausedAnnotation]: paused } },
      spec: { updateStrategy },
    };
    const path = `${getApiPath(this.reference)}?fieldManager=${fieldManager}`;
    await this.send("PATCH", path, [], patch, mergePatch);
  }

  private async send(
    method: string,
    path: string,
    ignoredCodes: readonly number[],
    body?: object,
    contentType?: string,
  ): Promise<object | undefined> {
    const response = await this.cluster.request(method, path, body, contentType);
    if (ignoredCodes.includes(response.status)) return undefined;
    if (response.status < 300 && isObject(response.body)) return response.body;
    const reason = describeFailure(response);
    throw new RequestError(response.status, `${method} ${path} failed: ${reason}`);
  }
}
