// Drains the front-end before its Service gives up an address. The pod's own drain would begin too late: hosts copy
// disks from the old address until oned has restarted with the new `hostname`.
import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { connectToNamespace, findLeaderPod, type LiveFrontEnd } from "../kubernetes";
import { mayReleaseAddress } from "../network";
import { type DrainSettings, getRolloutDrainSeconds, pauseCommand } from "../pod";
import { getErrorMessage } from "../util";
import type { Guard } from "../validation";

interface MoveSettings extends DrainSettings {
  readonly startTimeoutSeconds: number;
}

/** A drain that keeps VM placement paused while the front-end moves to another address. */
export interface MoveDrain {
  /** The Services' `beforeUpdate` hook. It waits for the running operations, and never rejects an update. */
  readonly drain: Guard;
  /** Lets VM placement resume. */
  readonly stop: () => void;
}

// The pod resumes placement 30 s after the last renewal, so a killed update leaves nothing to undo.
const renewalMs = 2000;

/** Creates the drain for an update that takes the front-end's external address away. Other updates don't wait for it. */
export function createMoveDrain(frontEnd: LiveFrontEnd, settings: MoveSettings): MoveDrain {
  let isStopped = false;
  // With a split layout, both Services wait for one drain.
  let drained: Promise<void> | undefined;

  // The deadline ends the pause after a failed update in a process that outlives it, as with the Automation API.
  async function keepPaused(): Promise<void> {
    const seconds = settings.startTimeoutSeconds + getRolloutDrainSeconds(settings);
    const deadline = performance.now() + seconds * 1000;
    while (performance.now() < deadline) {
      await setTimeout(renewalMs, undefined, { ref: false });
      if (isStopped) return;
      // No pod answers during a restart, and the start Job reports one that stays down.
      await pausePlacement(frontEnd).catch(() => undefined);
    }
  }

  async function drainOnce(): Promise<void> {
    try {
      await waitForOperations(frontEnd, settings.drainTimeoutSeconds);
    } catch (error) {
      void pulumi.log.warn(
        `expose: front-end ${frontEnd.name} changes its address without a complete drain: ${getErrorMessage(error)}. Disk transfers may fail: look for failed VMs with \`onevm list\`.`,
      );
    }
    void keepPaused();
  }

  return {
    drain: (inputs) =>
      !pulumi.runtime.isDryRun() && mayReleaseAddress(inputs) && (drained ??= drainOnce()),
    stop: () => {
      isStopped = true;
    },
  };
}

/** Pauses VM placement until the running operations have finished. Throws if they haven't by the timeout. */
async function waitForOperations(frontEnd: LiveFrontEnd, seconds: number): Promise<void> {
  const deadline = performance.now() + seconds * 1000;
  // This answer can't end the drain, because the scheduler may be about to start a deployment.
  if ((await pausePlacement(frontEnd)) === undefined) return;
  for (;;) {
    await setTimeout(renewalMs);
    // The same update may be restarting the pod.
    const obstacle = await pausePlacement(frontEnd).then(describeActions, getErrorMessage);
    if (obstacle === undefined) return;
    if (performance.now() >= deadline) throw new Error(`${obstacle} after ${seconds} s`);
    const status = `Draining ${frontEnd.name} before its address changes: ${obstacle}`;
    void pulumi.log.info(status, undefined, undefined, true);
  }
}

/** Pauses VM placement in the leader, and returns its running actions. Returns undefined without a cluster. */
async function pausePlacement(frontEnd: LiveFrontEnd): Promise<string | undefined> {
  const live = await connectToNamespace(frontEnd);
  if (live === undefined) return undefined;
  const pod = await findLeaderPod(live.cluster, frontEnd.name, live.namespace);
  return live.cluster.exec({ pod, container: "oned", command: pauseCommand, timeoutSeconds: 20 });
}

function describeActions(output = ""): string | undefined {
  if (output === "") return undefined;
  const [first = "the last operation", ...others] = new Set(output.split("\n").filter(Boolean));
  return `still waiting for ${first}${others.length > 0 ? ` and ${others.length} more` : ""}`;
}
