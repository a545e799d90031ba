import { commandName } from "../../lib/args/parser";
import { listReplicaPods } from "../../lib/frontend/downtime";
import { createEntrypointRunner } from "../../lib/frontend/entrypoint";
import { parseCheckResult } from "../../lib/frontend/findings";
import { type KubeApi, toObjectRef } from "../../lib/kubernetes/client";
import { findCommandPod, getDeployedRelease } from "../../lib/kubernetes/frontEnd";
import { getName, getNamespace } from "../../lib/kubernetes/objects";
import { isReady, diagnosePod } from "../../lib/kubernetes/pods";
import { findRejectedPods } from "../../lib/preflight/cluster/admission";
import { findUnschedulablePod } from "../../lib/preflight/cluster/capacity";
import { findQuotaViolations } from "../../lib/preflight/cluster/namespaces";
import { findBlockedTraffic } from "../../lib/preflight/network/networkPolicies";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import { listFrontEndStatefulSets, type DesiredState } from "../../lib/pulumi/desiredState";
import type { StateResource } from "../../lib/pulumi/state/deployment";
import { listStateFrontEnds } from "../../lib/pulumi/state/state";
import { toSingleLine } from "../../lib/terminal/output";
import { withTimeoutFallback } from "../../lib/util/timeouts";
import type { UpContext } from "./context";

/** Prints warnings from the preflight checks and, before an OpenNebula upgrade, the critical findings of `check`. */
export async function printWarnings(
  { upOptions: { command }, cluster }: Pick<UpContext, "cluster" | "upOptions">,
  desired: DesiredState | undefined,
  log: CommandContext["log"],
): Promise<void> {
  if (cluster === undefined || desired === undefined) return;
  const { api } = cluster;
  const problem = await withTimeoutFallback(findUnschedulablePod(api, desired), 5, undefined);
  if (problem !== undefined) log(`Warning: ${problem}`);
  const checks = [
    findRejectedPods(api, desired),
    findBlockedTraffic(api, desired),
    findQuotaViolations(api, desired),
  ];
  for (const warnings of await withTimeoutFallback(Promise.all(checks), 10, [])) {
    for (const text of warnings) log(`Warning: ${text}`);
  }
  if (command !== "up") return;
  // Use a long timeout, because the consistency check may have to query a hundred hypervisors.
  for (const finding of await withTimeoutFallback(listCriticalFindings(api, desired), 60, [])) {
    log(`Warning: ${finding}`);
  }
}

/** Returns a message for each VM that is at risk, if the update changes the OpenNebula version. */
async function listCriticalFindings(api: KubeApi, stack: DesiredState): Promise<string[]> {
  const findings = listFrontEndStatefulSets(stack).map(async (statefulSet) => {
    const { version } = getDeployedRelease(await api.find(toObjectRef(statefulSet)));
    if (version === undefined || version === getDeployedRelease(statefulSet).version) return [];
    const pod = await findCommandPod(api, statefulSet);
    return parseCheckResult(
      await createEntrypointRunner(api, { name: pod.name, pod })(["check", "--lock"]),
    ).findings;
  });
  return (await Promise.all(findings))
    .flat()
    .filter(({ severity }) => severity === "danger")
    .map(({ sentence }) => `${toSingleLine(sentence)} For the remedy, run ${commandName} check.`);
}

/**
 * Describes each front-end that is already down before the update, because the plan's downtime estimate then means
 * little.
 */
export async function describeUnreadyFrontEnds(
  api: Pick<KubeApi, "find" | "list">,
  stateResources: readonly Pick<StateResource, "inputs">[],
): Promise<string[]> {
  const messages = listStateFrontEnds(stateResources).map(async (statefulSet) => {
    const name = getName(statefulSet) ?? "";
    const pods = await listReplicaPods(api, name, getNamespace(statefulSet) ?? "default");
    const [first] = pods;
    if (first === undefined && (await api.find(toObjectRef(statefulSet))) === undefined) {
      return [
        `Front-end ${name} is in the state but not in the cluster. Run \`up --refresh\` to recreate it. If it runs in another cluster, select that cluster.`,
      ];
    }
    if (first === undefined || pods.some(isReady)) return [];
    const { container = "", text = "" } = diagnosePod(first) ?? {};
    const prefix = container === "" || text.includes(container) ? "" : `${container}: `;
    return [`Front-end ${name} is not ready: ${prefix}${toSingleLine(text)}`];
  });
  return (await Promise.all(messages)).flat();
}
