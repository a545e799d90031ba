import { randomBytes } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import { restoreContainerName } from "../../../components/backup";
import type { KubeApi, ObjectRef } from "../../lib/kubernetes/client";
import type { Pod, PodSpec, StatefulSet } from "../../lib/kubernetes/kinds";
import { isTerminating } from "../../lib/kubernetes/objects";
import {
  diagnosePod,
  getContainerStatuses,
  isContainerRunning,
  isReady,
} from "../../lib/kubernetes/pods";
import type { Log } from "../../lib/kubernetes/streams";
import { openContainer, waitForPod } from "./pod";
import { call, type Program } from "./program";

/** Makes the `prepare` container wait instead of starting the front-end: see docker/library/migration/hold.sh. */
export const holdVariable = "OPENNEBULA_HANDED_BACK";

function readVariable(
  podSpec: PodSpec | undefined,
  container: string,
  variable: string,
): string | undefined {
  const found = podSpec?.initContainers?.find(({ name }) => name === container);
  return found?.env?.find(({ name }) => name === variable)?.value || undefined;
}

/** Returns the restic host name that a pod spec restores. */
function getRestoreId(podSpec: PodSpec | undefined): string | undefined {
  return readVariable(podSpec, restoreContainerName, "OPENNEBULA_BACKUP_HOST");
}

/** The front-end that a migration deploys, or that hands its cloud back. */
export class Destination {
  readonly pod: ObjectRef<"Pod">;
  /** The container in which the pod waits for the cutover, and the one in which it waits after a rollback. */
  readonly restore: Program;
  readonly prepare: Program;

  constructor(
    private readonly api: KubeApi,
    readonly name: string,
    readonly namespace: string,
    private readonly log: Log,
  ) {
    this.pod = { apiVersion: "v1", kind: "Pod", name: `${name}-0`, namespace };
    this.restore = openContainer(api, this.pod, restoreContainerName);
    this.prepare = openContainer(api, this.pod, "prepare");
  }

  /** Returns the live StatefulSet, the migration that it restores, and the ID of its hold. Undefined if it isn't deployed. */
  async read() {
    const { name, namespace } = this;
    const statefulSet = await this.api.find({
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      name,
      namespace,
    });
    const spec = statefulSet?.spec?.template?.spec;
    const pod = (await this.api.find(this.pod)) ?? {};
    const container = ["sshd", "prepare"].find((each) => isContainerRunning(pod, each));
    return (
      statefulSet && {
        statefulSet,
        id: getRestoreId(spec),
        hold: readVariable(spec, "prepare", holdVariable),
        isReady: isReady(pod),
        /** The command `migration` in a running container, once the pod has passed its restore. */
        program:
          container === undefined || isTerminating(pod)
            ? undefined
            : openContainer(this.api, this.pod, container),
      }
    );
  }

  /** Returns true if the pod waits for a cutover, so that it has nothing that the source lacks. */
  isWaiting(): Promise<boolean> {
    return this.isWaitingIn(restoreContainerName);
  }

  // The action also fails if the container has just exited, which the pod's status shows a few seconds later.
  private async isWaitingIn(container: string, attempts = 30): Promise<boolean> {
    if (!isContainerRunning((await this.api.find(this.pod)) ?? {}, container)) return false;
    try {
      const { isWaiting } = await call(openContainer(this.api, this.pod, container), "waiting");
      return isWaiting === true;
    } catch (error) {
      if (attempts <= 1) throw error;
      await setTimeout(1000);
      return this.isWaitingIn(container, attempts - 1);
    }
  }

  /** Waits until the pod has restored a migration's data. With `orWaits`, returns false once it waits for that data. */
  waitForRestore(id: string, orWaits: boolean): Promise<boolean> {
    return waitForPod(this.api, this.pod, this.log, async (pod) => {
      if (getRestoreId(pod.spec) !== id) return undefined;
      const status = getContainerStatuses(pod).find(({ name }) => name === restoreContainerName);
      if (status?.state?.terminated?.exitCode === 0) return true;
      return orWaits && (await this.isWaiting()) ? false : undefined;
    });
  }

  /**
   * Stops the front-end for good, and returns the ID of this hold. `hasData` is false if the pod never finished its restore.
   * The variable belongs to our field manager, so `pulumi up` keeps it.
   */
  async hold(): Promise<{ readonly id: string; readonly hasData: boolean }> {
    const id = (await this.read())?.hold ?? `rollback-${randomBytes(8).toString("hex")}`;
    await this.apply({
      template: {
        spec: { initContainers: [{ name: "prepare", env: [{ name: holdVariable, value: id }] }] },
      },
    });
    const isHeld = (pod: Pod) => readVariable(pod.spec, "prepare", holdVariable) === id;
    const hasData = await waitForPod(this.api, this.pod, this.log, async (pod) => {
      // Kubernetes doesn't replace a pod that isn't ready.
      if (!isHeld(pod)) return this.api.remove(this.pod).then(() => undefined);
      if (isContainerRunning(pod, "prepare")) {
        return (await this.isWaitingIn("prepare")) || undefined;
      }
      const { state, container } = diagnosePod(pod) ?? {};
      return (state === "failed" && container === restoreContainerName) || (await this.isWaiting())
        ? false
        : undefined;
    });
    return { id, hasData };
  }

  /** Removes the variable. The volume keeps the pod waiting until it has restored a new backup. */
  release(): Promise<void> {
    return this.apply();
  }

  private apply(spec?: StatefulSet["spec"]): Promise<void> {
    const metadata = { name: this.name, namespace: this.namespace };
    return this.api.apply({
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata,
      ...(spec && { spec }),
    });
  }
}
