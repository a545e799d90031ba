import { randomUUID } from "node:crypto";
import type { ProviderSettings } from "../kubernetes/auth/kubeconfig";
import { kubernetesProvider } from "../kubernetes/providerCluster";
import type { Backend } from "../pulumi/state/backend";
import { type JsonObject, objectsAt, textAt } from "../util/json";
import type { FoundState } from "./buildState";
import { sealed } from "./secretValues";

/** Writes the found resources into a stack's state, in one step. Those that it has beside them stay. */
export async function importFound(
  backend: Backend,
  found: FoundState,
  configured: ProviderSettings,
): Promise<void> {
  const state = await backend.state();
  const recorded = objectsAt(state, "deployment", "resources");
  await backend.importState(state, merged(recorded, found.resources, configured));
}

/** The resources in the order in which Pulumi takes them: providers and parents come first. */
function merged(
  recorded: readonly JsonObject[],
  found: readonly JsonObject[],
  configured: ProviderSettings,
): JsonObject[] {
  const providers = recorded.filter(isDefaultProvider);
  const all = new Map(
    recorded.filter((one) => !isDefaultProvider(one)).map((one) => [textAt(one, "urn") ?? "", one]),
  );
  const objects = new Set([...all.values()].map(objectIn));
  for (const one of found) {
    const urn = textAt(one, "urn") ?? "";
    // An interrupted update may have recorded an object by the name that the program gives.
    if (!all.has(urn) && objects.has(objectIn(one) ?? "")) continue;
    const isComplete = one["provider"] !== "";
    all.set(urn, isComplete ? one : { ...one, provider: referenceFor(one, providers, configured) });
  }
  return [...providers, ...all.values()];
}

function isDefaultProvider(one: JsonObject): boolean {
  const [type = "", urn = ""] = [textAt(one, "type"), textAt(one, "urn")];
  return type.startsWith("pulumi:providers:") && /::default[^:]*$/.test(urn);
}

/** Kind and id of a Kubernetes object; undefined for other resources, whose ids may be all the same. */
function objectIn(one: JsonObject): string | undefined {
  const [kind = "", id = ""] = [textAt(one, "type"), textAt(one, "id")];
  return kind.startsWith("kubernetes:") ? `${kind} ${id}` : undefined;
}

/** Reference to the provider that Pulumi makes where a program names none; one that is missing is added. */
function referenceFor(
  one: JsonObject,
  providers: JsonObject[],
  { kubeconfig, context, cluster }: ProviderSettings,
): string {
  const [stack = "", project = ""] = textAt(one, "urn")?.split("::") ?? [];
  const type = `pulumi:providers:${textAt(one, "type")?.split(":")[0] ?? ""}`;
  const known = providers.find((other) => other["type"] === type);
  if (known !== undefined) return `${textAt(known, "urn") ?? ""}::${textAt(known, "id") ?? ""}`;
  const inputs = {
    ...(kubeconfig !== undefined && { kubeconfig: sealed(kubeconfig) }),
    ...(context !== undefined && { context }),
    ...(cluster !== undefined && { cluster }),
  };
  const settings = type === kubernetesProvider ? inputs : {};
  const [urn, id] = [[stack, project, type, "default"].join("::"), randomUUID()];
  providers.push({ urn, type, custom: true, id, inputs: settings, outputs: settings });
  return `${urn}::${id}`;
}
