import { isDeepStrictEqual } from "node:util";
import { sealed } from "../../../lib/adopt/secretValues";
import { clusterIn, type ProviderSettings } from "../../../lib/kubernetes/auth/kubeconfig";
import type { Backend } from "../../../lib/pulumi/state/backend";
import { Failure } from "../../../lib/util/errors";
import {
  asObject,
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
} from "../../../lib/util/json";
import { loadKubeconfig } from "../../../lib/yaml/load";
import type { Request } from "../options";
import type { Target } from "./resolveTarget";

/**
 * Has the state name a front-end's own cluster as the stack's kubeconfig does now. By a new address or certificate, Pulumi takes it for
 * another cluster, and would make each object anew. True if that changed the state.
 */
export async function renewLogin(
  backend: Backend,
  { state: { providers, isInterrupted }, configured }: Pick<Target, "configured" | "state">,
  { isPreview }: Request,
): Promise<boolean> {
  const now = activeCluster(configured);
  const isOther = ({ settings }: { settings: ProviderSettings }): boolean => {
    const known = activeCluster(settings);
    return known !== undefined && now !== undefined && !isDeepStrictEqual(known, now);
  };
  // An import would drop what Pulumi has to say of an interrupted command.
  if (isInterrupted || !providers.some((one) => one.isDefault && isOther(one))) return false;
  if (isPreview) {
    throw new Failure(
      "The kubeconfig names this cluster by another address or certificate than Pulumi's state. A preview changes no state, so it ends here; `up` notes that first.",
    );
  }
  const state = await backend.state();
  const resources = objectsAt(state, "deployment", "resources").map((one) =>
    isDefaultProvider(one) ? withLogin(one, configured) : one,
  );
  await backend.importState(state, resources);
  return true;
}

/** The cluster in a kubeconfig's text; undefined for the path of a file, of which Pulumi knows only the name. */
function activeCluster({ kubeconfig = "", context, cluster }: ProviderSettings): Json | undefined {
  try {
    const chosen = { ...(context && { context }), ...(cluster && { cluster }) };
    return clusterIn(asObject(loadKubeconfig(kubeconfig) as Json), chosen);
  } catch {
    return undefined;
  }
}

function isDefaultProvider(one: JsonObject): boolean {
  const isKubernetes = one["type"] === "pulumi:providers:kubernetes";
  return isKubernetes && /::default[^:]*$/.test(textAt(one, "urn") ?? "");
}

function withLogin(one: JsonObject, { kubeconfig = "", context, cluster }: ProviderSettings) {
  const [inputs, outputs] = [objectAt(one, "inputs"), objectAt(one, "outputs")];
  if (inputs["kubeconfig"] === undefined) return one;
  const login = {
    kubeconfig: sealed(kubeconfig),
    ...(context !== undefined && { context }),
    ...(cluster !== undefined && { cluster }),
  };
  return { ...one, inputs: { ...inputs, ...login }, outputs: { ...outputs, ...login } };
}
