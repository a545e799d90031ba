import { placeOf } from "../evaluate/runtime/languages";
import {
  findLogin,
  type Login,
  loginName,
  type ProviderSettings,
} from "../kubernetes/auth/kubeconfig";
import { Api } from "../kubernetes/client";
import { errorText } from "../util/errors";
import { readProject } from "../yaml/projectFile";
import { MissingPulumi, type Place } from "./cli/runner";
import { lastCluster, refuseForeignCluster } from "./clusterGuard";
import type { Tools } from "./commandContext";
import type { RehearsedStack } from "./desiredState";
import type { Options } from "./stackOptions";
import { type Backend, configuredProvider, findBackend } from "./state/backend";

/** A connection to a reachable cluster. */
export interface Cluster {
  readonly api: Api;
  readonly login: Login;
  /** Display name for messages. */
  readonly name: string;
  /** The Kubernetes version, such as "v1.34.1". */
  readonly version: string;
}

/** Evaluates a stack's program, finds its backend, and connects to its cluster. */
export async function openStack(options: Options, context: Tools) {
  const backend = backendOf(options, context);
  // Defer backend errors, so that errors in the stack configuration are reported first.
  backend.catch(() => undefined);
  const lastKnown = lastCluster(backend);
  const stack = await context.rehearse(options);
  const cluster = await openCluster(options, stack, backend, context);
  await refuseForeignCluster(await lastKnown, backend, cluster);
  return { stack, backend, cluster };
}

/** Finds the backend of a stack. Throws `PulumiUnavailableError` if Pulumi isn't installed. */
export function backendOf(
  { stack, cwd }: Options,
  { pulumi, place: execOptions }: Tools,
): Promise<Backend | undefined> {
  return findBackend(pulumi, stack, { folder: cwd, env: execOptions.env });
}

/**
 * Connects to the cluster in the stack configuration. Before the first `up`, the settings come from the offline
 * evaluation.
 */
export async function openCluster(
  { cwd }: Options,
  { provider }: Pick<RehearsedStack, "provider">,
  pendingBackend: Promise<Backend | undefined>,
  { place: { env } }: Tools,
): Promise<Cluster> {
  const backend = await pendingBackend.catch((error: unknown) => {
    // The stack configuration file also identifies the cluster, unless the settings are encrypted.
    if (error instanceof MissingPulumi || provider.isEncrypted !== true) return undefined;
    throw error;
  });
  const settings = backend?.configuration ? await configuredProvider(backend) : provider;
  // A kubeconfig's exec credential plugin must inherit the ESC variables too.
  Object.assign(env, backend?.configuration?.env);
  return connect(settings, { folder: placeOf(readProject(cwd)).folder, env });
}

/** Connects to the cluster that a Kubernetes provider with these settings would use. */
export async function connect(settings: ProviderSettings, execOptions: Place): Promise<Cluster> {
  if (settings.isEncrypted === true) {
    throw new Error(
      "The stack's cluster is unknown: its settings are encrypted or in an ESC environment, which only Pulumi can read. Create the " +
        "stack (pulumi stack init), and set PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE if it has a passphrase.",
    );
  }
  const login = findLogin(settings, execOptions);
  const api = await Api.open(login);
  const name = loginName(login);
  try {
    return { api, login, name, version: await api.version() };
  } catch (error) {
    throw new Error(
      `${name} is unreachable: ${errorText(error)}. Start the cluster, or select another with \`kubectl config use-context NAME\`.`,
      { cause: error },
    );
  }
}
