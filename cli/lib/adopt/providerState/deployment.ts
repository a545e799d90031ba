import { randomUUID } from "node:crypto";
import type { ProviderSettings } from "../../../../components/kubeClient";
import { packageName } from "../../../../components/util";
import { kubernetesProviderType } from "../../kubernetes/cluster";
import type { Backend } from "../../pulumi/state/backend";
import {
  type ExportedState,
  isDefaultProvider,
  type StateResource,
} from "../../pulumi/state/deployment";
import { getProviderReference } from "../../pulumi/state/state";
import { UsageError } from "../../util/errors";
import { getPlainString } from "../../util/serialized";
import { toStateSecret } from "./secrets";

/** Major versions of the providers whose state layout this adapter reproduces. */
export const supportedProviderMajors = { kubernetes: 4, random: 4, tls: 5 };

/** Newest `version` of `pulumi stack export` whose resource layout is known. */
const newestStateVersion = 4;

/** Replaces the resources of an exported state. Throws for an unknown state format, and warns about untested providers. */
export async function importResources(
  backend: Pick<Backend, "importState">,
  state: ExportedState,
  resources: StateResource[],
  log: (message: string) => void,
): Promise<void> {
  const { version = 0 } = state;
  if (version > newestStateVersion) {
    throw new UsageError(
      "UnsupportedStateVersion",
      `The state has format version ${version}, but this package only writes versions up to ${newestStateVersion}. Nothing was changed. Upgrade ${packageName}.`,
    );
  }
  for (const [name, major] of Object.entries(supportedProviderMajors)) {
    const untested = resources
      .filter(({ type }) => type === `pulumi:providers:${name}`)
      .flatMap(({ inputs }) => getPlainString(inputs?.["version"]) ?? [])
      .find((used) => Number.parseInt(used) !== major);
    if (untested === undefined) continue;
    log(
      `Warning: The imported state is written for version ${major} of the ${name} provider, but the stack uses ${untested}. Check the plan for unexpected replacements.`,
    );
  }
  await backend.importState(state, resources);
}

/** Merges reconstructed resources into the recorded ones, in the order that Pulumi requires: providers and parents first. */
export function mergeResources(
  recorded: readonly StateResource[],
  found: readonly StateResource[],
  configured: ProviderSettings,
): StateResource[] {
  const providers = recorded.filter(isDefaultProvider);
  const others = recorded.filter((resource) => !isDefaultProvider(resource));
  const all = new Map(others.map((resource) => [resource.urn, resource]));
  const objects = new Set([...all.values()].map(getObjectKey));
  for (const resource of found) {
    const { urn } = resource;
    // Skip an object that the state already has under another URN, as an interrupted update may have recorded it.
    if (!all.has(urn) && objects.has(getObjectKey(resource) ?? "")) continue;
    const needsProvider = resource.provider === "";
    const provider = needsProvider && ensureDefaultProvider(resource, providers, configured);
    all.set(urn, provider ? { ...resource, provider } : resource);
  }
  return [...providers, ...all.values()];
}

/**
 * Returns the type and ID of a Kubernetes resource. Returns undefined for other resources, whose IDs needn't be unique.
 */
function getObjectKey({ type, id = "" }: StateResource): string | undefined {
  return type.startsWith("kubernetes:") ? `${type} ${id}` : undefined;
}

/** Returns the reference to a resource's default provider, and adds that provider to `providers` if it is missing. */
function ensureDefaultProvider(
  resource: StateResource,
  providers: StateResource[],
  { kubeconfig, context, cluster }: ProviderSettings,
): string {
  const [stack = "", project = ""] = resource.urn.split("::");
  const type = `pulumi:providers:${resource.type.split(":")[0] ?? ""}`;
  const known = providers.find((other) => other.type === type);
  if (known !== undefined) return getProviderReference(known);
  const inputs = {
    ...(kubeconfig !== undefined && { kubeconfig: toStateSecret(kubeconfig) }),
    ...(context !== undefined && { context }),
    ...(cluster !== undefined && { cluster }),
  };
  const settings = type === kubernetesProviderType ? inputs : {};
  const [urn, id] = [[stack, project, type, "default"].join("::"), randomUUID()];
  providers.push({ urn, type, custom: true, id, inputs: settings, outputs: settings });
  return `${urn}::${id}`;
}
