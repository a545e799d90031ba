import { type LastBackup, lastBackupOf } from "../../../components/backup";
import { type JsonObject, objectAt, objectsAt, textAt } from "../util/json";

export interface JobStatus {
  readonly state: "done" | "failed" | "running";
  /** Completion time, or start time if the Job is still running (ISO 8601, UTC). */
  readonly time: string | undefined;
  /** Why the Job failed. */
  readonly reason: string | undefined;
}

export function jobStatus(job: JsonObject): JobStatus {
  const status = objectAt(job, "status");
  const conditions = objectsAt(status, "conditions").filter((entry) => entry["status"] === "True");
  const complete = conditions.find(({ type }) => type === "Complete");
  const failed = conditions.find(({ type }) => type === "Failed");
  const changed = textAt(complete ?? failed, "lastTransitionTime");
  if (complete) {
    return { state: "done", time: textAt(status, "completionTime") ?? changed, reason: undefined };
  }
  if (!failed) return { state: "running", time: textAt(status, "startTime"), reason: undefined };
  const reason = textAt(failed, "message") ?? textAt(failed, "reason");
  return { state: "failed", time: changed, reason };
}

/** Parses the ConfigMap in which backup Jobs store their result. */
export function backupStatus(result: JsonObject | undefined): LastBackup | undefined {
  return result && lastBackupOf(objectAt(result, "data") as Record<string, string>);
}
