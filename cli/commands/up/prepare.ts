import { commandName } from "../../lib/args/parse";
import { findingsIn } from "../../lib/frontend/checkFindings";
import { askIn } from "../../lib/frontend/execRole";
import { deliverImages } from "../../lib/images/loadIntoCluster";
import { addressOf, type Api } from "../../lib/kubernetes/client";
import { commandingPod, releaseOf } from "../../lib/kubernetes/frontEndLabels";
import { refusedPods } from "../../lib/preflight/cluster/admission";
import { missingRoom } from "../../lib/preflight/cluster/capacity";
import { beyondLimits } from "../../lib/preflight/cluster/quotas";
import { closedConnections } from "../../lib/preflight/network/networkPolicies";
import { Shell } from "../../lib/pulumi/cli/subprocess";
import type { Tools } from "../../lib/pulumi/commandContext";
import { frontEndsOf, type RehearsedStack } from "../../lib/pulumi/desiredState";
import { inOneLine } from "../../lib/terminal/output";
import { inTime } from "../../lib/util/async";
import { readProject } from "../../lib/yaml/projectFile";
import type { Subject } from "./context";

type Surroundings = Pick<Subject, "cluster" | "request">;

/** Says what may go wrong, and which virtual machines are in danger already. */
export async function sayDangers(
  { request: { command }, cluster }: Surroundings,
  declared: RehearsedStack | undefined,
  say: Tools["say"],
): Promise<void> {
  if (cluster === undefined || declared === undefined) return;
  const { api } = cluster;
  const problem = await inTime(missingRoom(api, declared), 5, undefined);
  if (problem !== undefined) say(`Warning: ${problem}`);
  const refusals = [
    refusedPods(api, declared),
    closedConnections(api, declared),
    beyondLimits(api, declared),
  ];
  for (const refusal of await inTime(Promise.all(refusals), 10, [])) {
    for (const text of refusal) say(`Warning: ${text}`);
  }
  if (command !== "up") return;
  // A large cloud has a hundred hypervisors.
  for (const danger of await inTime(dangersBeforeUpgrade(api, declared), 60, [])) {
    say(`Warning: ${danger}`);
  }
}

/** Virtual machines that are in danger before an upgrade of OpenNebula, a sentence each. */
async function dangersBeforeUpgrade(api: Api, stack: RehearsedStack): Promise<string[]> {
  const found = frontEndsOf(stack).map(async (declared) => {
    const { version } = releaseOf(await api.find(addressOf(declared)));
    if (version === undefined || version === releaseOf(declared).version) return [];
    const pod = await commandingPod(api, declared);
    return findingsIn(await askIn(api, { name: pod.name, pod })(["check", "--lock"])).findings;
  });
  return (await Promise.all(found))
    .flat()
    .filter(({ severity }) => severity === "danger")
    .map(({ sentence }) => `${inOneLine(sentence)} ${commandName} check says what to do.`);
}

/** Gives a cluster on this machine the images that are pushed nowhere, as `demo` does. */
export async function provideImages(
  { cluster }: Pick<Surroundings, "cluster">,
  declared: RehearsedStack | undefined,
  { place: { folder, env }, say }: Pick<Tools, "place" | "say">,
): Promise<void> {
  if (cluster === undefined || declared === undefined) return;
  // The build's context is named from there.
  const runner = new Shell({ folder: readProject(folder).folder, env });
  await deliverImages(declared.images, cluster, runner, say);
}
