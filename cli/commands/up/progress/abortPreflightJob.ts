import { isFinal } from "../../../../components/preflight";
import type { Api } from "../../../lib/kubernetes/client";
import { isLabelled } from "../../../lib/kubernetes/objectMeta";
import { type JsonObject, objectsAt, textAt } from "../../../lib/util/json";
import type { AwaitedJob } from "./engineEvents";

/**
 * Fails the preflight Job at once if its pod can never start. Pulumi would otherwise report the reason only after the
 * Job's deadline.
 */
export async function endIfStuck(
  api: Api,
  { name, namespace }: AwaitedJob,
  pod: JsonObject,
): Promise<void> {
  if (!isLabelled(pod, { "app.kubernetes.io/component": "trial" })) return;
  const waiting = objectsAt(pod, "status", "containerStatuses").map(
    (container) => textAt(container, "state", "waiting", "message") ?? "",
  );
  if (!waiting.some(isFinal)) return;
  const metadata = { name, namespace };
  await api.apply({
    apiVersion: "batch/v1",
    kind: "Job",
    metadata,
    spec: { activeDeadlineSeconds: 1 },
  });
}
