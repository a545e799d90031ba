import { type LastBackup, lastBackupOf } from "../../../components/backup";
import { type JsonObject, objectAt, objectsAt, textAt } from "../util/json";

/** The result of a Job. */
export interface JobStatus {
  readonly state: "done" | "failed" | "running";
  /** Time when it ended, or started if it still runs; ISO 8601 in UTC. */
  readonly time: string | undefined;
  /** Reason of the failure. */
  readonly reason: string | undefined;
}

/** Reads the result of a Job. */
export function jobStatus(job: JsonObject): JobStatus {
  const status = objectAt(job, "status");
  const [complete, failed] = ["Complete", "Failed"].map((type) =>
    objectsAt(status, "conditions").find((one) => one["type"] === type && one["status"] === "True"),
  );
  const changed = textAt(complete ?? failed, "lastTransitionTime");
  if (complete) {
    return { state: "done", time: textAt(status, "completionTime") ?? changed, reason: undefined };
  }
  if (!failed) return { state: "running", time: textAt(status, "startTime"), reason: undefined };
  const reason = textAt(failed, "message") ?? textAt(failed, "reason");
  return { state: "failed", time: changed, reason };
}

/** Reads the ConfigMap in which Jobs store the result of a backup. */
export function backupStatus(result: JsonObject | undefined): LastBackup | undefined {
  return result && lastBackupOf(objectAt(result, "data") as Record<string, string>);
}
