import { addressOf, type Api } from "../cluster/api";
import { commandingPod, releaseOf } from "../cluster/frontEnds";
import { commandName } from "../common/arguments";
import { findingsIn } from "../common/findings";
import { inTime } from "../common/inTime";
import { inOneLine } from "../common/output";
import { readProject } from "../common/project";
import { refusedPods } from "../doctor/admission";
import { closedConnections } from "../doctor/closed";
import { beyondLimits } from "../doctor/limits";
import { missingRoom } from "../doctor/room";
import type { Tools } from "../pulumi/answer";
import { deliverImages } from "../pulumi/imageDelivery";
import { askIn } from "../pulumi/role";
import { Shell } from "../pulumi/shell";
import { frontEndsOf, type RehearsedStack } from "../pulumi/stack";
import type { Subject } from "./subject";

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
