import { isFinal } from "../../../../components/preflight";
import type { Api } from "../../../lib/kubernetes/client";
import { isLabelled } from "../../../lib/kubernetes/objectMeta";
import { type JsonObject, objectsAt, textAt } from "../../../lib/util/json";
import type { AwaitedJob } from "./engineEvents";

/**
 * Ends the Job that tries what new pods need, if its pod can't start. Pulumi would wait until the Job's time is over, and
 * then say the reason, which it does now.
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
    ...{ apiVersion: "batch/v1", kind: "Job", metadata },
    spec: { activeDeadlineSeconds: 1 },
  });
}
