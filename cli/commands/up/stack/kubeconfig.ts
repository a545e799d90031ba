import { isDeepStrictEqual } from "node:util";
import { findClusterEntry, type ProviderSettings } from "../../../../components/kubeClient";
import { loadKubeconfig } from "../../../../components/yaml";
import { toStateSecret } from "../../../lib/adopt/providerState/secrets";
import { kubernetesProviderType } from "../../../lib/kubernetes/cluster";
import type { Backend } from "../../../lib/pulumi/state/backend";
import { isDefaultProvider, type StateResource } from "../../../lib/pulumi/state/deployment";
import { UsageError, tryOrUndefined } from "../../../lib/util/errors";
import { isObject, type Json } from "../../../lib/util/json";
import type { UpOptions } from "../options";
import type { OperationTarget } from "./target";

/**
 * Copies the configured kubeconfig into the default provider's state. Otherwise Pulumi would interpret a new address or
 * certificate as a different cluster, and replace every object. Returns true if the state changed.
 */
export async function updateStateKubeconfig(
  backend: Backend,
  target: Pick<OperationTarget, "configured" | "state">,
  { isPreview }: UpOptions,
): Promise<boolean> {
  const { configured } = target;
  const { providers, isInterrupted } = target.state;
  const current = getActiveCluster(configured);
  const hasChanged = ({ settings }: { settings: ProviderSettings }): boolean => {
    const previous = getActiveCluster(settings);
    return previous !== undefined && current !== undefined && !isDeepStrictEqual(previous, current);
  };
  // Don't rewrite the state after an interrupted command: `stack import` would drop its pending operations.
  if (isInterrupted || !providers.some((provider) => provider.isDefault && hasChanged(provider))) {
    return false;
  }
  if (isPreview) {
    throw new UsageError(
      "KubeconfigChanged",
      "The cluster's address or certificate in the kubeconfig differs from the Pulumi state. `preview` can't update the state. Run `up`, which updates it first.",
    );
  }
  const state = await backend.exportState();
  const resources = state.deployment.resources.map((resource) =>
    resource.type === kubernetesProviderType && isDefaultProvider(resource)
      ? withKubeconfig(resource, configured)
      : resource,
  );
  await backend.importState(state, resources);
  return true;
}

/**
 * Returns the selected cluster of an inline kubeconfig. Returns undefined for a file path, whose content Pulumi doesn't
 * track.
 */
function getActiveCluster(settings: ProviderSettings): Json | undefined {
  const { kubeconfig = "", context, cluster } = settings;
  const overrides = { ...(context && { context }), ...(cluster && { cluster }) };
  return tryOrUndefined(() => {
    const config = loadKubeconfig(kubeconfig);
    return isObject(config) ? findClusterEntry(config, overrides) : undefined;
  });
}

function withKubeconfig(
  provider: StateResource,
  { kubeconfig = "", context, cluster }: ProviderSettings,
) {
  const { inputs = {}, outputs } = provider;
  if (!("kubeconfig" in inputs)) return provider;
  const settings = {
    kubeconfig: toStateSecret(kubeconfig),
    ...(context !== undefined && { context }),
    ...(cluster !== undefined && { cluster }),
  };
  return { ...provider, inputs: { ...inputs, ...settings }, outputs: { ...outputs, ...settings } };
}
