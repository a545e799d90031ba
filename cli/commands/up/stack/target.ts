import {
  formatKubeContext,
  type KubeContext,
  type ProviderEnvironment,
  type ProviderSettings,
  resolveKubeContext,
} from "../../../../components/kubeClient";
import { componentType } from "../../../../components/util";
import { resolveEntryPoint } from "../../../lib/evaluate/runtime/languages";
import { isFrontEnd } from "../../../lib/kubernetes/frontEnd";
import type { CommandContext } from "../../../lib/pulumi/commandContext";
import { type ClusterConnection, connectCluster } from "../../../lib/pulumi/connection";
import type { DesiredState } from "../../../lib/pulumi/desiredState";
import { type Backend, readProviderSettings } from "../../../lib/pulumi/state/backend";
import { getDeclaredObject } from "../../../lib/pulumi/state/deployment";
import {
  listStateFrontEnds,
  readState,
  type StackState,
  type StateProvider,
} from "../../../lib/pulumi/state/state";
import { getErrorMessage, tryOrUndefined, UsageError } from "../../../lib/util/errors";
import { formatList } from "../../../lib/util/format";
import { readProject } from "../../../lib/yaml/project";
import { describeVolumeOutcome, listDestroyTargets } from "../destroy";
import { isUpOrPreview, type UpOptions } from "../options";
import { checkClusterIdentity, describeIdentityMismatch, identifyFrontEnds } from "./identity";

/** The state and the cluster that an operation works on. */
export interface OperationTarget {
  readonly state: StackState;
  /** Settings of the default provider, from the stack configuration. */
  readonly configured: ProviderSettings;
  /** Connection to the front-ends' cluster. Undefined if it is unreachable, in which case Pulumi reports the error. */
  readonly cluster: ClusterConnection | undefined;
  /** True if the cluster is confirmed to have the stack's front-ends. */
  readonly isKnown: boolean;
}

/**
 * Reads the state, connects to the cluster, and prints the target. Throws if the cluster isn't the one that the stack
 * is deployed to.
 */
export async function resolveTarget(
  backend: Backend,
  upOptions: UpOptions,
  { execOptions, log }: CommandContext,
  getDesiredState: () => Promise<DesiredState | undefined>,
): Promise<OperationTarget> {
  const { stack, configuration } = backend;
  const { folder } = resolveEntryPoint(readProject(execOptions.cwd));
  const provider = { cwd: folder, env: configuration?.env ?? {} };
  const [configured, state] = await Promise.all([
    readProviderSettings(backend),
    readState(backend),
  ]);
  // Until the state has a front-end, only the program tells whether it uses an explicit provider.
  const isNew = isUpOrPreview(upOptions) && listStateFrontEnds(state.resources).length === 0;
  const explicit = isNew ? (await getDesiredState())?.explicitProvider : undefined;
  const planned = explicit ? (explicit.settings ?? { isEncrypted: true }) : configured;
  const stackOptions = { ...upOptions, stack };
  log(describeTarget(stackOptions, planned, state, provider));
  const used = getFrontEndProvider(upOptions, planned, state, provider.env);
  const cluster = used && (await connectCluster(used, provider).catch(() => undefined));
  const identities =
    cluster === undefined ? [] : await identifyFrontEnds(cluster.api, state.resources);
  const mismatch = identities.find(({ isSame }) => isSame === false);
  if (mismatch !== undefined && upOptions.command !== "refresh") {
    throw new UsageError("ForeignFrontEnd", describeIdentityMismatch(mismatch, stackOptions));
  }
  if (mismatch !== undefined) log(`Warning: ${describeIdentityMismatch(mismatch, stackOptions)}`);
  const isElsewhere = identities.length > 0 && identities.every(({ isAbsent }) => isAbsent);
  if (cluster !== undefined && isElsewhere) {
    await checkClusterIdentity({ backend, resources: state.resources }, cluster, upOptions, log);
  }
  const isKnown = identities.some(({ isSame }) => isSame === true);
  return { state, configured, cluster, isKnown };
}

const actions: Readonly<Record<UpOptions["command"], (clusters: string) => string>> = {
  preview: (clusters) => `previewing against ${clusters}.`,
  refresh: (clusters) => `refreshing from ${clusters}.`,
  up: (clusters) => `deploying to ${clusters}.`,
  destroy: (clusters) => `deleting from ${clusters}.`,
};

/** Returns the message that names the stack and the clusters that Pulumi will connect to. */
function describeTarget(
  upOptions: UpOptions & { readonly stack: string },
  configured: ProviderSettings,
  { providers, resources }: StackState,
  execOptions: ProviderEnvironment,
): string {
  const { command, stack } = upOptions;
  const resolveLogin = (settings: ProviderSettings): KubeContext | undefined =>
    settings.isEncrypted === true ? undefined : resolveKubeContext(settings, execOptions);
  const fromState = usesStateProviders(upOptions, execOptions.env);
  const used = providers.map((provider) => getProviderSettings(provider, configured, fromState));
  const clusters = (used.length > 0 ? used : [configured]).map((settings) => {
    try {
      return resolveLogin(settings);
    } catch (error) {
      if (!fromState || used.length === 0) throw error;
      throw new Error(
        `The stack was deployed to a cluster that isn't configured here. ${getErrorMessage(error)} ` +
          "Alternatively, add --run-program to use the cluster in the current stack configuration.",
        { cause: error },
      );
    }
  });
  const volumes =
    command === "destroy" ? describeVolumeOutcome(listDestroyTargets(upOptions, resources)) : "";
  const message = `Stack "${stack}": ${actions[command](formatClusters(clusters))}${volumes}`;
  const others = providers.flatMap(({ settings }) => {
    const login = tryOrUndefined(() => resolveLogin(settings));
    return login && !clusters.some((cluster) => cluster?.server === login.server) ? [login] : [];
  });
  return others.length === 0
    ? message
    : `${message} Its existing objects are in ${formatClusters(others)}, and Pulumi doesn't move them. Use a separate stack for each cluster.`;
}

/**
 * Returns the settings of the front-ends' provider, which may select a different cluster than the stack configuration.
 * Returns undefined if no front-end exists and the command creates none.
 */
function getFrontEndProvider(
  upOptions: UpOptions,
  configured: ProviderSettings,
  { providers, resources }: StackState,
  env: NodeJS.ProcessEnv,
): ProviderSettings | undefined {
  if (!isUpOrPreview(upOptions) && resources.every(({ type }) => type !== componentType)) {
    return undefined;
  }
  const statefulSet = resources.find((resource) => isFrontEnd(getDeclaredObject(resource)));
  const provider = providers.find(({ reference }) => reference === statefulSet?.provider);
  return provider === undefined
    ? configured
    : getProviderSettings(provider, configured, usesStateProviders(upOptions, env));
}

/** The default provider follows the stack configuration. Explicit providers keep the settings in the state. */
function getProviderSettings(
  { isDefault, settings }: StateProvider,
  configured: ProviderSettings,
  fromState: boolean,
): ProviderSettings {
  return isDefault && !fromState ? configured : settings;
}

// Unless it runs the program, Pulumi knows only the providers in the state.
function usesStateProviders({ command, options }: UpOptions, env: NodeJS.ProcessEnv): boolean {
  const runsProgram =
    options.some((option) => /^--run-program(=true)?$/.test(option)) ||
    /^(1|t|true)$/i.test(env["PULUMI_RUN_PROGRAM"] ?? "");
  return (command === "destroy" || command === "refresh") && !runsProgram;
}

function formatClusters(clusters: readonly (KubeContext | undefined)[]): string {
  const names = clusters.map((cluster) =>
    cluster === undefined
      ? "the cluster in the stack's encrypted kubeconfig"
      : formatKubeContext(cluster),
  );
  return formatList([...new Set(names)]);
}
