import { asObject, getArray, type Json, type JsonObject } from "../util";

/** State of a hypervisor in OpenNebula at its last enrollment. */
export interface HypervisorState {
  /** Name of the host. */
  name: string;
  /** ID of the host in OpenNebula. */
  id?: number;
  /** Host state as shown by `onehost list`, such as "on" or "err". */
  state?: string;
  /** Time at which the host was last monitored (ISO 8601, UTC). */
  lastMonitored?: string;
  /** Version of the OpenNebula package on the host. */
  version?: string;
  /** Whether the host accepts all valid SSH keys of oneadmin. Activate a new key only when all hosts do. */
  hasSshKeys?: boolean;
  /** The host's error, with OpenNebula's message if there is one, or else its broken network paths. */
  error?: string;
}

/** Data of the ConfigMap in which the enrollment Job records its result. */
export type EnrollmentResult = Readonly<Record<string, string>> | undefined;

/** Parses the host states from the Job's result. Returns an empty list before the first run. */
export function parseHypervisorStates(data: EnrollmentResult): HypervisorState[] {
  return parseHostRecords(data).map(toHypervisorState);
}

/** Lists the hosts that haven't authorized the front-end yet ("waiting"), or were down during an update ("missed"). */
export function listHostsByStatus(
  data: EnrollmentResult,
  status: "waiting" | "missed",
): HypervisorState[] {
  return parseHostRecords(data)
    .filter((host) => host[status] === true)
    .map(toHypervisorState);
}

/** Returns how many enrollment Jobs have finished while some hosts were pending or out of date, or a path was broken. */
export function getEnrollmentAttempt(data: EnrollmentResult): number {
  const attempt = parsePathResult(data)["attempt"] ?? parseHostRecords(data)[0]?.["attempt"];
  return typeof attempt === "number" ? attempt : 0;
}

/** Lists the path test's warnings, unless they are those of a `previous` update, whose causes may be gone. */
export function listPathWarnings(data: EnrollmentResult, previous: EnrollmentResult): string[] {
  if (data?.["paths"] === previous?.["paths"]) return [];
  return getArray(parsePathResult(data), "warnings").filter((text) => typeof text === "string");
}

function parsePathResult(data: EnrollmentResult): JsonObject {
  return asObject(JSON.parse(data?.["paths"] ?? "{}") as Json);
}

function parseHostRecords(data: EnrollmentResult): JsonObject[] {
  return getArray(JSON.parse(data?.["hypervisors"] ?? "[]") as Json).map(asObject);
}

function toHypervisorState(record: JsonObject): HypervisorState {
  const name = record["name"];
  const state: HypervisorState = { name: typeof name === "string" ? name : "" };
  const id = record["id"];
  if (typeof id === "number") state.id = id;
  for (const key of ["state", "lastMonitored", "version", "error"] as const) {
    const value = record[key];
    if (typeof value === "string") state[key] = value;
  }
  const hasSshKeys = record["hasSshKeys"];
  if (typeof hasSshKeys === "boolean") state.hasSshKeys = hasSshKeys;
  return state;
}
