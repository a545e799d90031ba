import { describeOutage } from "../../../components/replicas";
import { componentType } from "../../../components/util";
import { maskSecrets } from "../../lib/evaluate/resources/secrets";
import {
  getReplicaOrdinal,
  inferStatefulSet,
  type LocatedFrontEnd,
} from "../../lib/frontend/location";
import { isNodeConfirmedDown, readStatefulSetReplicas } from "../../lib/frontend/replicas";
import { getDeployedRelease } from "../../lib/kubernetes/frontEnd";
import type { Pod } from "../../lib/kubernetes/kinds";
import { getName } from "../../lib/kubernetes/objects";
import { getContainerStatuses } from "../../lib/kubernetes/pods";
import { checkPulumiVersion } from "../../lib/pulumi/cli/runner";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import type { JsonObject } from "../../lib/util/json";
import { readPackageVersion } from "../../lib/util/packageVersion";
import type { Collector } from "./collector";
import { collectLogs, type LogRange } from "./logs";
import { collectObjects, type FrontEndObjects } from "./objects";
import { collectOpenNebulaState } from "./opennebula";
import { mask } from "./redaction/notations";
import { extractFromInputs } from "./redaction/secrets";

/** The state of a front-end's pods, for the bundle's summary. */
export interface Overview {
  readonly pods: readonly Pod[];
  /** One message for each unavailable replica. */
  readonly outages: readonly string[];
}

/** Collects everything that can be read about a front-end. Failures are recorded in `collector`, never thrown. */
export async function collectBundle(
  collector: Collector,
  frontEnd: LocatedFrontEnd,
  range: LogRange,
  { pulumi, execOptions }: CommandContext,
): Promise<Overview> {
  const { name, cluster, stack } = frontEnd;
  collectSettings(collector, frontEnd);
  const readPulumiVersion = () => checkPulumiVersion(pulumi, execOptions, undefined);
  const pulumiVersion =
    stack && collector.attempt("Pulumi's version", readPulumiVersion, AbortSignal.timeout(5000));
  let overview: Overview = { pods: [], outages: [] };
  await collectObjects(collector, cluster.api, frontEnd, async (objects) => {
    const { pods, statefulSet } = objects;
    const readReplicas = () =>
      readStatefulSetReplicas(cluster.api, statefulSet ?? inferStatefulSet(frontEnd, pods));
    const replicas = (await collector.attempt("replica availability", readReplicas)) ?? [];
    overview = { pods, outages: replicas.flatMap((replica) => describeOutage(replica) ?? []) };
    const failedNodes = replicas.filter(isNodeConfirmedDown).flatMap(({ node }) => node ?? []);
    const reachable = omitUnreachable(collector, pods, failedNodes);
    const own = reachable.filter((pod) => getReplicaOrdinal(pod, name) !== undefined);
    await Promise.all([
      collectLogs(collector, cluster.api, [...new Set([...own, ...reachable])], range),
      collectOpenNebulaState(collector, cluster.api, frontEnd, own),
    ]);
    collector.documents.set(
      "versions.yaml",
      describeVersions(frontEnd, objects, await pulumiVersion),
    );
  });
  return overview;
}

/** Omits the pods on failed nodes, because each request for such a pod would wait until the time limit. */
function omitUnreachable(
  collector: Collector,
  pods: readonly Pod[],
  failedNodes: readonly string[],
) {
  return pods.filter((pod) => {
    const node = failedNodes.find((name) => name === pod.spec?.nodeName);
    if (node === undefined) return true;
    collector.addFailure(`logs and state of pod ${getName(pod)}`, `node ${node} is unreachable`);
    return false;
  });
}

/** Collects the component's inputs. The rest of the stack's configuration may belong to other resources. */
function collectSettings(collector: Collector, { name, stack }: LocatedFrontEnd): void {
  const inputs = stack?.desired.registrations?.find(
    (resource) => resource.type === componentType && resource.name === name,
  )?.inputs;
  if (inputs === undefined) {
    const reason = stack
      ? "the program didn't register the component's inputs"
      : "--namespace doesn't read the Pulumi project";
    collector.addFailure("inputs.yaml", reason);
    return;
  }
  collector.addSecrets(extractFromInputs(inputs));
  collector.documents.set(
    "inputs.yaml",
    collector.allowlist.filterInputs(maskSecrets(inputs, mask)),
  );
}

function describeVersions(
  { cluster }: LocatedFrontEnd,
  { pods, statefulSet }: FrontEndObjects,
  pulumi: string | undefined,
): JsonObject {
  const { version = null, image = null } = getDeployedRelease(statefulSet);
  const running = pods.flatMap(getContainerStatuses).flatMap((status) => status.imageID || []);
  return {
    cli: readPackageVersion(),
    node: `${process.version} on ${process.platform} ${process.arch}`,
    pulumi: pulumi ?? null,
    kubernetes: cluster.version,
    opennebula: version,
    image,
    runningImages: [...new Set(running)],
  };
}
