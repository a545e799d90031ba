import * as v from "valibot";
import {
  describeCriticalDomains,
  describeOutage,
  getQuorum,
  pausedAnnotation,
  type Replica,
} from "../../../components/replicas";
import { commandName } from "../../lib/args/parser";
import { describeBundledDatabase } from "../../lib/frontend/replicas";
import type { ObjectRef, KubeApi } from "../../lib/kubernetes/client";
import type { StatefulSet } from "../../lib/kubernetes/kinds";
import { getName } from "../../lib/kubernetes/objects";
import { tryParseJson } from "../../lib/util/json";
import { matchShape, maybeString } from "../../lib/util/shape";
import { withTimeoutFallback } from "../../lib/util/timeouts";

/** Whether a front-end can write, and which failures it would survive. */
export interface Availability {
  /** Whether the front-end can write. Undefined if that is unknown, as with a single replica. */
  readonly writable: boolean | undefined;
  /** Why the front-end can't write. */
  readonly writeError: string | undefined;
  /** One message for each unavailable replica, with the remedy. */
  readonly outages: readonly string[];
  /** One message for each node or zone whose failure would stop the API. */
  readonly risks: readonly string[];
  /** True if an update has paused the rollout to repair a replica, and hasn't resumed it. */
  readonly isRolloutPaused: boolean;
}

/** Reads whether a deployed front-end can write and survive failures. `leader` is its Raft leader, if reachable. */
export async function readAvailability(
  api: Pick<KubeApi, "exec">,
  statefulSet: StatefulSet,
  replicas: readonly Replica[],
  leader: ObjectRef | undefined,
  hasBundledDatabase: boolean,
): Promise<Availability> {
  const isSingle = replicas.length < 2;
  const unavailable = replicas.filter(({ outage }) => !isSingle || outage?.cause === "nodeDown");
  return {
    ...(isSingle ? unknownWrites : await readWrites(api, replicas, leader)),
    outages: unavailable.flatMap((replica) => describeOutage(replica) ?? []),
    risks: [
      ...describeCriticalDomains(replicas),
      ...(hasBundledDatabase && !isSingle
        ? [describeBundledDatabase(getName(statefulSet) ?? "")]
        : []),
    ],
    isRolloutPaused: statefulSet.metadata?.annotations?.[pausedAnnotation] !== undefined,
  };
}

type Writes = Pick<Availability, "writable" | "writeError">;

const unknownWrites: Writes = { writable: undefined, writeError: undefined };

const raftStatusShape = v.object({ writable: v.boolean(), message: maybeString });

async function readWrites(
  api: Pick<KubeApi, "exec">,
  replicas: readonly Replica[],
  leader: ObjectRef | undefined,
): Promise<Writes> {
  if (leader === undefined || !replicas.some(({ isLeader }) => isLeader)) {
    const quorum = `writes require ${getQuorum(replicas.length)} of ${replicas.length} replicas`;
    return { writable: false, writeError: `there is no leader; ${quorum}` };
  }
  // Read the replica's write status from a file in the pod.
  const output = api.exec(leader, "oned", ["cat", "/run/one/raft/status.json"]);
  const status = matchShape(
    raftStatusShape,
    tryParseJson(await withTimeoutFallback(output, 5, "")),
  );
  if (status === undefined) return unknownWrites;
  const { writable, message: reason = `the leader ${leader.name} can't commit` } = status;
  return { writable, writeError: writable ? undefined : reason };
}

/** Formats the availability for the status table. Returns no lines if there is nothing to report. */
export function formatAvailability(availability: Availability | undefined): (string | undefined)[] {
  if (availability === undefined) return [];
  const { writeError, outages, risks, isRolloutPaused } = availability;
  return [
    writeError && `Writes are blocked: ${writeError}`,
    ...outages,
    ...risks,
    isRolloutPaused
      ? `The rollout is paused until all replicas are available. Run ${commandName} up to resume it.`
      : undefined,
  ];
}
