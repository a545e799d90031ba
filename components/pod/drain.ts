// Lets running operations finish before the pod stops. docker/library/operations has the scripts.
import type * as k8s from "@pulumi/kubernetes";
import { type DatabaseSettings, drainLock } from "../database";
import { getLibraryPath } from "../util";
import type { PodPart } from "./parts";

type Lifecycle = k8s.types.input.core.v1.Lifecycle;

/** Settings that determine how the pod stops. */
export interface DrainSettings {
  readonly replicas: number;
  readonly drainTimeoutSeconds: number;
  readonly database?: DatabaseSettings;
}

/** The hook of the containers beside oned, which keep serving until its drain has ended. */
export const drainWaitLifecycle = buildPreStop(
  `/bin/bash ${getLibraryPath("operations/await-drain")}`,
);

/** The command in oned's container that pauses VM placement, and prints the running actions. */
export const pauseCommand = ["/bin/bash", getLibraryPath("operations/pause")];

/** Builds oned's preStop hook, and the grace period that covers it. */
export function buildDrainPart(settings: DrainSettings): PodPart {
  const { replicas, drainTimeoutSeconds, database } = settings;
  const drain = `/bin/bash ${getLibraryPath("operations/drain")} ${drainTimeoutSeconds}`;
  // After the drain, a replica hands over, and waits until the others have all of its Raft log records.
  const [script, stopSeconds] =
    replicas === 1
      ? [drain, 120]
      : [`${drain}; exec /bin/bash ${getLibraryPath("raft/leave")}`, 240];
  const isBundled = database !== undefined && "bundled" in database;
  return {
    spec: { terminationGracePeriodSeconds: drainTimeoutSeconds + stopSeconds },
    oned: {
      lifecycle: buildPreStop(script),
      env: isBundled ? [{ name: "OPENNEBULA_DB_DRAIN_LOCK", value: drainLock }] : [],
    },
  };
}

/** Returns the longest time that drains add to a rollout. Each replica may lead when its turn comes. */
export function getRolloutDrainSeconds({ replicas, drainTimeoutSeconds }: DrainSettings): number {
  return replicas * drainTimeoutSeconds;
}

/** Returns the drain timeout in a preStop command, or 0 if the command doesn't drain. */
export function parseDrainSeconds(command: string): number {
  return Number(/\/operations\/drain (\d+)/.exec(command)?.[1] ?? 0);
}

function buildPreStop(script: string): Lifecycle {
  return { preStop: { exec: { command: ["/bin/sh", "-c", script] } } };
}
