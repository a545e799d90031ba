import { randomBytes } from "node:crypto";
import { type Address, type Api, ApiError } from "../kubernetes/client";
import { nameOf, namespaceOf } from "../kubernetes/objectMeta";
import { asObject, type JsonObject, objectAt, textAt } from "../util/json";

const day = 24 * 3600;

/** The Job that a CronJob would make now. Its log stays for a day. */
export function jobOf(cronJob: JsonObject): JsonObject {
  const { metadata, spec } = objectAt(cronJob, "spec", "jobTemplate");
  const [name = "", uid = ""] = [nameOf(cronJob), textAt(cronJob, "metadata", "uid")];
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      ...asObject(metadata),
      name: `${name}-${randomBytes(4).toString("hex")}`,
      namespace: namespaceOf(cronJob) ?? "default",
      annotations: { "cronjob.kubernetes.io/instantiate": "manual" },
      // Kubernetes deletes it with the CronJob. With `controller`, the CronJob would delete it as soon as a newer Job has ended.
      ownerReferences: [{ apiVersion: "batch/v1", kind: "CronJob", name, uid }],
    },
    spec: { ttlSecondsAfterFinished: day, ...asObject(spec) },
  };
}

/** Number of times that the API server may fail to answer. */
const patience = 60;

/** Asks for a Job until `ended` has an answer. It is given undefined if the Job is gone. */
export async function awaitJob<T>(
  api: Api,
  address: Address,
  ended: (job: JsonObject | undefined) => Promise<T | undefined>,
  pause: () => Promise<unknown>,
): Promise<T> {
  for (let missed = 0; ;) {
    try {
      const answer = await ended(await api.find(address));
      if (answer !== undefined) return answer;
      missed = 0;
    } catch (error) {
      missed += 1;
      if (!isPassing(error) || missed >= patience) throw error;
    }
    await pause();
  }
}

/** True if the same request may succeed a moment later: the Job goes on while the API server restarts. */
function isPassing(error: unknown): boolean {
  return error instanceof ApiError && (error.code === 0 || error.code === 429 || error.code >= 500);
}
