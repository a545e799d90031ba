import { type LastBackup, parseLastBackup } from "../../../components/backup";
import { type JsonObject, getObject, getObjects, getString } from "../util/json";

export interface JobStatus {
  readonly state: "done" | "failed" | "running";
  /** Completion time, or start time if the Job is still running (ISO 8601, UTC). */
  readonly time: string | undefined;
  /** Why the Job failed. */
  readonly reason: string | undefined;
}

export function getJobStatus(job: JsonObject): JobStatus {
  const status = getObject(job, "status");
  const conditions = getObjects(status, "conditions").filter((entry) => entry["status"] === "True");
  const complete = conditions.find(({ type }) => type === "Complete");
  const failed = conditions.find(({ type }) => type === "Failed");
  const changed = getString(complete ?? failed, "lastTransitionTime");
  const completed = getString(status, "completionTime") ?? changed;
  if (complete) return { state: "done", time: completed, reason: undefined };
  if (!failed) return { state: "running", time: getString(status, "startTime"), reason: undefined };
  const reason = getString(failed, "message") ?? getString(failed, "reason");
  return { state: "failed", time: changed, reason };
}

/** Parses the ConfigMap in which backup Jobs store their result. */
export function parseBackupResult(result: JsonObject | undefined): LastBackup | undefined {
  return result && parseLastBackup(getObject(result, "data") as Record<string, string>);
}
