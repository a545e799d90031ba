import { packageName } from "../../../components/util";
import { addressOf, type Api } from "../kubernetes/client";
import { instanceOf } from "../kubernetes/frontEndLabels";
import type { RehearsedStack } from "../pulumi/desiredState";
import { UsageError } from "../util/errors";
import { type JsonObject, textAt } from "../util/json";

/**
 * Rejects managing an existing namespace that this stack didn't create, since `destroy` would delete it with all its
 * contents. The Kubernetes provider only rejects this itself since version 4.34.
 */
export async function refuseForeignNamespace(
  api: Api,
  { resources }: RehearsedStack,
  recorded: readonly JsonObject[],
): Promise<void> {
  const known = new Set(recorded.map(({ id }) => id));
  for (const { type, object } of resources) {
    if (type !== "kubernetes:core/v1:Namespace" || object === undefined) continue;
    const reference = addressOf(object);
    const live = known.has(reference.name) ? undefined : await api.find(reference);
    const manager = textAt(live, "metadata", "labels", "app.kubernetes.io/managed-by");
    const isManaged =
      manager === packageName && [undefined, instanceOf(object)].includes(instanceOf(live ?? {}));
    if (live === undefined || isManaged) continue;
    throw new UsageError(
      "NamespaceExists",
      `Namespace ${reference.name} exists and wasn't created by this stack. With \`storage.retain: false\`, \`destroy\` would delete it with all its contents. Choose another \`namespace\`, or set \`createNamespace: false\` to use this one as it is.`,
    );
  }
}
