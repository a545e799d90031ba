import {
  resolveKubeContext,
  type KubeContext,
  formatKubeContext,
  type ProviderSettings,
} from "../../../components/kubeClient";
import { CodedError, shell } from "../../../components/util";
import { commandName } from "../args/parser";
import { resolveEntryPoint } from "../evaluate/runtime/languages";
import { KubeApi, toObjectRef } from "../kubernetes/client";
import { getClusterId } from "../kubernetes/cluster";
import { isFrontEnd } from "../kubernetes/frontEnd";
import { getErrorMessage, UsageError } from "../util/errors";
import { readProject } from "../yaml/project";
import { PulumiUnavailableError, type ExecOptions } from "./cli/runner";
import type { CommandContext } from "./commandContext";
import { readDeployedValues } from "./deployedValues";
import type { DesiredState } from "./desiredState";
import type { StackOptions } from "./options";
import { type Backend, findBackend, readProviderSettings } from "./state/backend";
import { getDeclaredObject, getRecordedUid } from "./state/deployment";
import { type KnownCluster, readCluster } from "./state/history";
import { readState } from "./state/state";

export interface ClusterConnection {
  readonly api: KubeApi;
  readonly login: KubeContext;
  /** Display name for messages. */
  readonly name: string;
  /** The Kubernetes version, such as "v1.34.1". */
  readonly version: string;
}

/**
 * Evaluates a stack's program, finds its backend, and connects to its cluster. Unknown inputs get their values of the
 * last update, unless the caller tests the next update.
 */
export async function openStack(
  options: StackOptions,
  context: CommandContext,
  { isNextUpdate = false } = {},
) {
  const backend = findStackBackend(options, context);
  // Defer backend errors, so that errors in the stack configuration are reported first.
  backend.catch(() => undefined);
  const lastKnown = findLastCluster(backend);
  const offline = await context.evaluate(options);
  const cluster = await openCluster(options, offline, backend, context);
  await checkStackCluster(await lastKnown, backend, cluster);
  if (isNextUpdate) return { stack: offline, backend, cluster };
  // `openCluster` has reported the backend's error if the stack can't do without a backend.
  const values = await readDeployedValues(offline, await backend.catch(() => undefined));
  const stack = values ? await context.evaluate({ ...options, quiet: true }, values) : offline;
  return { stack, backend, cluster, values };
}

/** Finds the backend of a stack. Throws `PulumiUnavailableError` if Pulumi isn't installed. */
export function findStackBackend(
  { stack, cwd }: StackOptions,
  { pulumi, execOptions }: CommandContext,
): Promise<Backend | undefined> {
  return findBackend(pulumi, stack, { cwd, env: execOptions.env });
}

/**
 * Connects to the cluster of the front-end's provider. Before the first `up`, the default provider's settings come from
 * the offline evaluation.
 */
export async function openCluster(
  { cwd }: StackOptions,
  { provider, explicitProvider }: Pick<DesiredState, "provider" | "explicitProvider">,
  pendingBackend: Promise<Backend | undefined>,
  { execOptions: { env } }: CommandContext,
): Promise<ClusterConnection> {
  const backend = await pendingBackend.catch((error: unknown) => {
    // Without a backend, use the provider settings from the stack configuration file, unless they are encrypted.
    if (error instanceof PulumiUnavailableError || provider.isEncrypted !== true) return undefined;
    throw error;
  });
  const settings = explicitProvider
    ? (explicitProvider.settings ?? (await readRecordedSettings(explicitProvider.urn, backend)))
    : backend?.configuration
      ? await readProviderSettings(backend)
      : provider;
  // A kubeconfig's exec credential plugin must inherit the ESC variables too.
  Object.assign(env, backend?.configuration?.env);
  return connectCluster(settings, { cwd: resolveEntryPoint(readProject(cwd)).folder, env });
}

/** Reads the settings of an explicit provider from the state. */
async function readRecordedSettings(urn: string, backend?: Backend): Promise<ProviderSettings> {
  const { providers = [] } = backend?.configuration ? await readState(backend) : {};
  const recorded = providers.find(({ reference }) => reference.startsWith(`${urn}::`));
  if (recorded !== undefined) return recorded.settings;
  throw new CodedError(
    "ClusterUnknown",
    "The stack's cluster is unknown: the kubeconfig of the front-end's provider is a secret or an output, and isn't in the Pulumi state. Deploy the stack first.",
  );
}

/** Connects to the cluster that a Kubernetes provider with these settings would use. */
export async function connectCluster(
  settings: ProviderSettings,
  execOptions: ExecOptions,
): Promise<ClusterConnection> {
  if (settings.isEncrypted === true) {
    throw new Error(
      "The stack's cluster is unknown: its settings are encrypted or in an ESC environment, which only Pulumi can read. Create the " +
        "stack (pulumi stack init), and set PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE if it has a passphrase.",
    );
  }
  const login = resolveKubeContext(settings, execOptions);
  const api = await KubeApi.open(login);
  const name = formatKubeContext(login);
  try {
    return { api, login, name, version: await api.version() };
  } catch (error) {
    throw new Error(
      `${name} is unreachable: ${getErrorMessage(error)}. Start the cluster, or select another with \`kubectl config use-context NAME\`.`,
      { cause: error },
    );
  }
}

/** Returns the cluster that the stack was last deployed to, or undefined if that is unknown. */
function findLastCluster(backend: Promise<Backend | undefined>) {
  return backend
    .then((found) => (found?.configuration === undefined ? undefined : readCluster(found)))
    .catch(() => undefined);
}

/**
 * Throws if the current cluster isn't the stack's, because a command would then change another front-end of the same
 * name. If the cluster IDs differ, as after a restore of the whole cluster, a matching StatefulSet UID is accepted
 * instead.
 */
export async function checkStackCluster(
  known: KnownCluster | undefined,
  backend: Promise<Backend | undefined>,
  { api, name }: { readonly api: KubeApi; readonly name: string },
): Promise<void> {
  const clusterId = known && (await getClusterId(api).catch(() => undefined));
  if (known === undefined || clusterId === undefined || known.id === clusterId) return;
  const found = await backend;
  const state = await found?.exportState().catch(() => undefined);
  const statefulSets = (state?.deployment.resources ?? []).filter((resource) =>
    isFrontEnd(getDeclaredObject(resource)),
  );
  // Accept any cluster if the state has no front-end, as after `destroy`.
  if (state !== undefined && statefulSets.length === 0) return;
  for (const statefulSet of statefulSets) {
    const live = await api.find(toObjectRef(getDeclaredObject(statefulSet)));
    const uid = live?.metadata?.uid;
    if (uid !== undefined && uid === getRecordedUid(statefulSet)) return;
  }
  const stack = found?.stack ?? "";
  throw new UsageError(
    "WrongCluster",
    `Stack "${stack}" is deployed to another cluster, ${known.server}, but the current cluster is ${name}. Select the stack's cluster with KUBECONFIG or \`kubectl config use-context\`. ` +
      `Only if it is permanently lost, or was restored here as a whole, run ${commandName} ${shell`refresh --stack ${stack}`} first.`,
  );
}
