import * as pulumi from "@pulumi/pulumi";
import {
  connectToNamespace,
  findLeaderPod,
  findLive,
  type LiveFrontEnd,
  type Scope,
  type Step,
  withDependencies,
  withHooks,
} from "../kubernetes";
import {
  buildHostAddresses,
  buildPathFacts,
  type Network,
  type NetworkSettings,
  omitAutoAddress,
} from "../network";
import { addressesKey, addressesSuffix } from "../pod";
import { awaitKnownString } from "../pulumiInternals";
import { getArray, getErrorMessage, getString, GuardError } from "../util";
import { beforeChange } from "../validation";
import { getInitVariable } from "./inputChanges/restore";

interface AddressGuardSettings extends NetworkSettings {
  readonly enrolment: { readonly preflight?: boolean; readonly onFailure?: string };
}

/** The addresses of an update. */
export interface AddressProposal {
  /** The `prepare` container's variable for `hostname`. */
  readonly hostname: pulumi.Input<string>;
  /** The JSON for the ConfigMap with the other addresses. */
  readonly hostAddresses: pulumi.Input<string>;
  /** JSON for docker/caretaker/paths/proposal.rb. */
  readonly addresses: pulumi.Input<string>;
}

/**
 * Returns a function that keeps the resources of a scope unchanged if new addresses would break a working cloud. They
 * wait for the load balancer and, unless `enrolment` disables it, for a test from the running front-end's hosts.
 */
export function createAddressGuard(
  frontEnd: LiveFrontEnd,
  settings: AddressGuardSettings,
  network: Network,
): (scope: Scope) => Scope {
  const { preflight, onFailure } = settings.enrolment;
  // A preview can't test them, because the Services and the program's DNS records haven't changed yet.
  if (pulumi.runtime.isDryRun()) return (scope) => scope;
  const assigned = waitForAssignment(frontEnd, network);
  if (preflight === false || onFailure === "warn") {
    return (scope) => withDependencies(scope, assigned);
  }
  const { hostname, monitorAddress } = network;
  const regressions = findPathRegressions(frontEnd, {
    hostname: omitAutoAddress(hostname),
    hostAddresses: pulumi.jsonStringify(buildHostAddresses(settings, network)),
    addresses: pulumi.jsonStringify({
      hostname,
      monitorAddress,
      ...buildPathFacts(settings, network),
    }),
  });
  const hook = beforeChange(`${frontEnd.name}-keeps-its-network-paths`, async () => {
    const messages = await regressions;
    if (messages.length === 0) return;
    const outcome =
      "The front-end keeps its addresses. To apply the new ones anyway, set `enrolment.preflight` to false for this update.";
    throw new GuardError("NetworkPathBroken", [...messages, outcome].join("\n"));
  });
  // Finish the test before any hook runs: the addresses need the engine, which a hook blocks under `--parallel 1`.
  const tested = pulumi.output(regressions.then((): pulumi.Resource[] => []));
  return (scope) => withHooks(withDependencies(scope, assigned, tested), hook);
}

/** Returns a step that ends when the Service has its address. A new front-end has nothing to lose, and starts meanwhile. */
function waitForAssignment(frontEnd: LiveFrontEnd, { clientAddress }: Network): Step {
  const wait = async (): Promise<pulumi.Resource[]> => {
    const { status } = await findLive(frontEnd, "StatefulSet", frontEnd.name);
    if (status === "found") await awaitKnownString(clientAddress);
    return [];
  };
  return pulumi.output(wait());
}

/** Returns a message for each working path that an update would break. If that can't be tested, only warns. */
export async function findPathRegressions(
  frontEnd: LiveFrontEnd,
  proposal: AddressProposal,
): Promise<string[]> {
  const live = await connectToNamespace(frontEnd);
  if (live === undefined) return [];
  const { cluster, namespace } = live;
  const { object: statefulSet } = await cluster.find("StatefulSet", frontEnd.name, namespace);
  if (statefulSet === undefined || !(await hasChanges(frontEnd, statefulSet, proposal))) return [];
  const json = await awaitKnownString(proposal.addresses);
  if (json === undefined) return [];
  try {
    const pod = await findLeaderPod(cluster, frontEnd.name, namespace);
    const command = ["/usr/local/bin/entrypoint", "check", "--addresses", json];
    const output = await cluster.exec({ pod, container: "sshd", command, timeoutSeconds: 600 });
    return getArray(JSON.parse(output), "regressions").map(String);
  } catch (error) {
    void pulumi.log.warn(
      `enrolment.preflight: the new addresses are tested only after the update, because front-end ${frontEnd.name} can't test them now: ${getErrorMessage(error)}.`,
    );
    return [];
  }
}

async function hasChanges(frontEnd: LiveFrontEnd, statefulSet: unknown, proposal: AddressProposal) {
  const hostname = getInitVariable(statefulSet, "prepare", "HOSTNAME") ?? "";
  if (hostname !== (await awaitKnownString(proposal.hostname))) return true;
  const { object } = await findLive(frontEnd, "ConfigMap", frontEnd.name + addressesSuffix.current);
  const deployed = getString(object, "data", addressesKey)?.trim();
  return deployed !== (await awaitKnownString(proposal.hostAddresses));
}
