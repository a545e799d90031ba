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

/** A cluster that answers. */
export interface Cluster {
  readonly api: Api;
  readonly login: Login;
  /** Name of the cluster in a sentence. */
  readonly name: string;
  /** Such as "v1.34.1". */
  readonly version: string;
}

/** Rehearses a stack's program, finds its backend, and connects to its cluster. */
export async function openStack(options: Options, tools: Tools) {
  const backend = backendOf(options, tools);
  // An error in the stack's settings comes first.
  backend.catch(() => undefined);
  const known = lastCluster(backend);
  const stack = await tools.rehearse(options);
  const cluster = await openCluster(options, stack, backend, tools);
  await refuseForeignCluster(await known, backend, cluster);
  return { stack, backend, cluster };
}

/** Finds the backend of a stack. Throws MissingPulumi if Pulumi isn't installed. */
export function backendOf(
  { stack, cwd }: Options,
  { pulumi, place }: Tools,
): Promise<Backend | undefined> {
  return findBackend(pulumi, stack, { folder: cwd, env: place.env });
}

/** Connects to the cluster in a stack's configuration. Before the first `up`, only the rehearsal knows that. */
export async function openCluster(
  { cwd }: Options,
  { provider }: Pick<RehearsedStack, "provider">,
  found: Promise<Backend | undefined>,
  { place: { env } }: Tools,
): Promise<Cluster> {
  const backend = await found.catch((error: unknown) => {
    // The stack's file names the cluster as well, unless only Pulumi can read it.
    if (error instanceof MissingPulumi || provider.isEncrypted !== true) return undefined;
    throw error;
  });
  const settings = backend?.configuration ? await configuredProvider(backend) : provider;
  // The command by which a kubeconfig logs in inherits them, too.
  Object.assign(env, backend?.configuration?.env);
  return connect(settings, { folder: placeOf(readProject(cwd)).folder, env });
}

/** Connects to the cluster of a provider that runs in a place. */
export async function connect(settings: ProviderSettings, place: Place): Promise<Cluster> {
  if (settings.isEncrypted === true) {
    throw new Error(
      "The stack's cluster is unknown: its settings are encrypted or in an environment, which only Pulumi can read; create the " +
        "stack (pulumi stack init), and set PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE if it has a passphrase.",
    );
  }
  const login = findLogin(settings, place);
  const api = await Api.open(login);
  const name = loginName(login);
  try {
    return { api, login, name, version: await api.version() };
  } catch (error) {
    throw new Error(
      `${name} doesn't answer: ${errorText(error)}; start it, or choose another with kubectl config use-context NAME.`,
      { cause: error },
    );
  }
}
