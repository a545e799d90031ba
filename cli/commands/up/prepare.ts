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

/** Prints warnings from the preflight checks and, before an OpenNebula upgrade, the critical findings of `check`. */
export async function sayDangers(
  { request: { command }, cluster }: Pick<Subject, "cluster" | "request">,
  desired: RehearsedStack | undefined,
  log: Tools["say"],
): Promise<void> {
  if (cluster === undefined || desired === undefined) return;
  const { api } = cluster;
  const problem = await inTime(missingRoom(api, desired), 5, undefined);
  if (problem !== undefined) log(`Warning: ${problem}`);
  const checks = [
    refusedPods(api, desired),
    closedConnections(api, desired),
    beyondLimits(api, desired),
  ];
  for (const warnings of await inTime(Promise.all(checks), 10, [])) {
    for (const text of warnings) log(`Warning: ${text}`);
  }
  if (command !== "up") return;
  // The long timeout allows for a hundred hypervisors.
  for (const finding of await inTime(listCriticalFindings(api, desired), 60, [])) {
    log(`Warning: ${finding}`);
  }
}

/** Returns a message for each VM that is at risk, if the update changes the OpenNebula version. */
async function listCriticalFindings(api: Api, stack: RehearsedStack): Promise<string[]> {
  const findings = frontEndsOf(stack).map(async (statefulSet) => {
    const { version } = releaseOf(await api.find(addressOf(statefulSet)));
    if (version === undefined || version === releaseOf(statefulSet).version) return [];
    const pod = await commandingPod(api, statefulSet);
    return findingsIn(await askIn(api, { name: pod.name, pod })(["check", "--lock"])).findings;
  });
  return (await Promise.all(findings))
    .flat()
    .filter(({ severity }) => severity === "danger")
    .map(({ sentence }) => `${inOneLine(sentence)} For the remedy, run ${commandName} check.`);
}

/** Loads images that aren't pushed to a registry into a local cluster, as `demo` does. */
export async function provideImages(
  { cluster }: Pick<Subject, "cluster">,
  desired: RehearsedStack | undefined,
  { place: { folder: cwd, env }, say: log }: Pick<Tools, "place" | "say">,
): Promise<void> {
  if (cluster === undefined || desired === undefined) return;
  // The build context is relative to the project directory.
  const runner = new Shell({ folder: readProject(cwd).folder, env });
  await deliverImages(desired.images, cluster, runner, log);
}
