import { commandName } from "../../../lib/args/parse";
import { placeOf } from "../../../lib/evaluate/runtime/languages";
import type { ProviderSettings } from "../../../lib/kubernetes/auth/kubeconfig";
import type { Tools } from "../../../lib/pulumi/commandContext";
import { type Cluster, connect } from "../../../lib/pulumi/openStack";
import { type Backend, configuredProvider } from "../../../lib/pulumi/state/backend";
import { readState, type State } from "../../../lib/pulumi/state/checkpoint";
import { UsageError } from "../../../lib/util/errors";
import { readProject } from "../../../lib/yaml/projectFile";
import { refuseOtherCluster } from "../guards/clusterIdentity";
import { acquainted, otherCloud } from "../guards/objectIdentity";
import { creates, type Request } from "../options";
import { announcement, providerOfFrontEnds } from "./describeTarget";

/** The state and the cluster that an operation works on. */
export interface Target {
  readonly state: State;
  /** Settings of the default provider, from the stack configuration. */
  readonly configured: ProviderSettings;
  /** The front-ends' cluster. Undefined if it is unreachable, which Pulumi then reports. */
  readonly cluster: Cluster | undefined;
  /** True if the cluster is confirmed to have the stack's front-ends. */
  readonly isKnown: boolean;
}

/**
 * Reads the state, connects to the cluster, and prints the target. Throws if the cluster isn't the one that the stack
 * is deployed to.
 */
export async function targetOf(
  backend: Backend,
  upOptions: Request,
  { place: execOptions, say: log }: Tools,
): Promise<Target> {
  const { stack, configuration } = backend;
  const { folder } = placeOf(readProject(execOptions.folder));
  const provider = { folder, env: configuration?.env ?? {} };
  const tryConnect = (settings: ProviderSettings) =>
    connect(settings, provider).catch(() => undefined);
  const configuredPromise = configuredProvider(backend);
  // Connect while the state is still loading, because the configured cluster is usually the right one.
  const earlyConnection = creates(upOptions)
    ? configuredPromise.then(tryConnect, () => undefined)
    : undefined;
  const [configured, state] = await Promise.all([configuredPromise, readState(backend)]);
  const stackOptions = { ...upOptions, stack };
  log(announcement(stackOptions, configured, state, provider));
  if (execOptions.env["npm_config_yes"] === "true" && !upOptions.isAgreed) {
    log(`npm consumed --yes. To pass it to Pulumi, run ${commandName} ${upOptions.command} --yes.`);
  }
  const used = providerOfFrontEnds(upOptions, configured, state, provider.env);
  const cluster = await (earlyConnection !== undefined && used === configured
    ? earlyConnection
    : used && tryConnect(used));
  const identities = cluster === undefined ? [] : await acquainted(cluster.api, state.resources);
  const mismatch = identities.find(({ isOwn: isSame }) => isSame === false);
  if (mismatch !== undefined && upOptions.command !== "refresh") {
    throw new UsageError("ForeignFrontEnd", otherCloud(mismatch, stackOptions));
  }
  if (mismatch !== undefined) log(`Warning: ${otherCloud(mismatch, stackOptions)}`);
  const isElsewhere = identities.length > 0 && identities.every(({ isAway: isAbsent }) => isAbsent);
  if (cluster !== undefined && isElsewhere) {
    await refuseOtherCluster(backend, cluster, upOptions, log);
  }
  return {
    state,
    configured,
    cluster,
    isKnown: identities.some(({ isOwn: isSame }) => isSame === true),
  };
}
