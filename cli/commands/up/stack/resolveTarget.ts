import { commandName } from "../../../lib/args/parse";
import { placeOf } from "../../../lib/evaluate/runtime/languages";
import type { ProviderSettings } from "../../../lib/kubernetes/auth/kubeconfig";
import type { Tools } from "../../../lib/pulumi/commandContext";
import { type Cluster, connect } from "../../../lib/pulumi/openStack";
import { type Backend, configuredProvider } from "../../../lib/pulumi/state/backend";
import { readState, type State } from "../../../lib/pulumi/state/checkpoint";
import { Failure } from "../../../lib/util/errors";
import { readProject } from "../../../lib/yaml/projectFile";
import { refuseOtherCluster } from "../guards/clusterIdentity";
import { acquainted, otherCloud } from "../guards/objectIdentity";
import { creates, type Request } from "../options";
import { announcement, providerOfFrontEnds } from "./describeTarget";

/** What a command works on. */
export interface Target {
  readonly state: State;
  /** Settings of the provider that Pulumi makes from the stack's configuration. */
  readonly configured: ProviderSettings;
  /** The cluster with the front-ends; undefined if it doesn't answer, which Pulumi explains. */
  readonly cluster: Cluster | undefined;
  /** The cluster is the one that has the stack's front-ends. */
  readonly isKnown: boolean;
}

/** Finds a stack's state and its cluster, and names them. Refuses to go on where the cluster has another cloud. */
export async function targetOf(
  backend: Backend,
  request: Request,
  { place, say }: Tools,
): Promise<Target> {
  const { stack, configuration } = backend;
  const { folder } = placeOf(readProject(place.folder));
  const provider = { folder, env: configuration?.env ?? {} };
  const reach = (by: ProviderSettings) => connect(by, provider).catch(() => undefined);
  const configuring = configuredProvider(backend);
  // Most often it is the right one, and the state comes later.
  const early = creates(request) ? configuring.then(reach, () => undefined) : undefined;
  const [configured, state] = await Promise.all([configuring, readState(backend)]);
  const named = { ...request, stack };
  say(announcement(named, configured, state, provider));
  if (place.env["npm_config_yes"] === "true" && !request.isAgreed) {
    say(`npm reads --yes itself; for Pulumi, write ${commandName} ${request.command} --yes.`);
  }
  const used = providerOfFrontEnds(request, configured, state, provider.env);
  const cluster = await (early !== undefined && used === configured ? early : used && reach(used));
  const known = cluster === undefined ? [] : await acquainted(cluster.api, state.resources);
  const other = known.find(({ isOwn }) => isOwn === false);
  if (other !== undefined && request.command !== "refresh") {
    throw new Failure(otherCloud(other, named));
  }
  if (other !== undefined) say(`Warning: ${otherCloud(other, named)}`);
  const isElsewhere = known.length > 0 && known.every(({ isAway }) => isAway);
  if (cluster !== undefined && isElsewhere) {
    await refuseOtherCluster(backend, cluster, request, say);
  }
  return { state, configured, cluster, isKnown: known.some(({ isOwn }) => isOwn === true) };
}
