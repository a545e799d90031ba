import { packageName } from "../../../components/util";
import { addressOf, type Api } from "../kubernetes/client";
import { instanceOf } from "../kubernetes/frontEndLabels";
import type { RehearsedStack } from "../pulumi/desiredState";
import { Failure } from "../util/errors";
import { type JsonObject, textAt } from "../util/json";

/**
 * Refuses a namespace of others that `destroy` would delete with everything in it. Pulumi's provider for Kubernetes refuses
 * it only since version 4.34.
 */
export async function refuseForeignNamespace(
  api: Api,
  { resources }: RehearsedStack,
  recorded: readonly JsonObject[],
): Promise<void> {
  const known = new Set(recorded.map(({ id }) => id));
  for (const { type, object } of resources) {
    if (type !== "kubernetes:core/v1:Namespace" || object === undefined) continue;
    const address = addressOf(object);
    const live = known.has(address.name) ? undefined : await api.find(address);
    const manager = textAt(live, "metadata", "labels", "app.kubernetes.io/managed-by");
    const isOwn =
      manager === packageName && [undefined, instanceOf(object)].includes(instanceOf(live ?? {}));
    if (live === undefined || isOwn) continue;
    throw new Failure(
      `The namespace ${address.name} exists, and this stack hasn't made it. With \`storage.retain: false\`, \`destroy\` would delete it with everything in it. Give another \`namespace\`, or set \`createNamespace: false\` to use this one as it is.`,
    );
  }
}
