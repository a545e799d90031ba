import type { KubeApi } from "../../kubernetes/client";
import type {
  Job,
  KubeObject,
  NetworkPolicy,
  NetworkPolicyPort,
  StatefulSet,
} from "../../kubernetes/kinds";
import { getName, getNamespace, listKnownStrings } from "../../kubernetes/objects";
import { listDesiredObjects, type DesiredState } from "../../pulumi/desiredState";
import { listKnownItems } from "../../util/serialized";
import {
  fail,
  pass,
  type PreflightContext,
  type PreflightFinding,
  usesHostNetwork,
} from "../check";
import { matchesLabelSelector } from "../cluster/scheduling";

type Direction = "Ingress" | "Egress";

/** Checks that no existing NetworkPolicy isolates the stack's pods. */
export async function checkNetworkPolicies(context: PreflightContext): Promise<PreflightFinding[]> {
  const { api, stack } = context;
  const blocked = await findBlockedTraffic(api, stack);
  return blocked.length > 0
    ? blocked.map(fail)
    : [pass("No NetworkPolicy isolates the front-end.")];
}

/**
 * Describes the default-deny NetworkPolicies that block all ingress to the front-end, or all egress from the stack's
 * pods. Without egress the front-end never becomes ready, because its Jobs call the API server.
 */
export async function findBlockedTraffic(api: KubeApi, stack: DesiredState): Promise<string[]> {
  const frontEnds = listDesiredObjects(stack, "StatefulSet").filter(
    (object) => !usesHostNetwork(object),
  );
  const problems = frontEnds.map(async (frontEnd) => {
    const namespace = getNamespace(frontEnd) ?? "default";
    const isInNamespace = (object: KubeObject): boolean =>
      (getNamespace(object) ?? "default") === namespace;
    const desired = listDesiredObjects(stack, "NetworkPolicy").filter(isInNamespace);
    const live = await api.list("networking.k8s.io/v1", "NetworkPolicy", namespace);
    const foreign = live.filter((policy) => !desired.map(getName).includes(getName(policy)));
    const findPolicy = (direction: Direction, workloads: readonly (Job | StatefulSet)[]) =>
      workloads.map((item) => findIsolatingPolicy(direction, item, foreign, desired)).find(Boolean);
    const jobs = listDesiredObjects(stack, "Job").filter(isInNamespace);
    const ingress = findPolicy("Ingress", [frontEnd]);
    const egress = findPolicy("Egress", [frontEnd, ...jobs]);
    return [
      ingress &&
        `NetworkPolicy ${ingress} in namespace ${namespace} blocks all ingress to the front-end. Set \`access: {}\`.`,
      egress &&
        `NetworkPolicy ${egress} in namespace ${namespace} blocks egress, but the Jobs need the API server. Apply the opennebula-out policy from docs/configuration/networking.md.`,
    ].filter((text) => text !== undefined);
  });
  return [...new Set((await Promise.all(problems)).flat())];
}

/** Returns a foreign policy that isolates a workload's pods in one direction, unless any policy allows some traffic. */
function findIsolatingPolicy(
  direction: Direction,
  workload: Job | StatefulSet,
  foreign: readonly NetworkPolicy[],
  desired: readonly NetworkPolicy[],
): string | undefined {
  const pod = workload.spec?.template ?? {};
  const applies = (policy: NetworkPolicy): boolean =>
    getPolicyTypes(policy).includes(direction) &&
    matchesLabelSelector(policy.spec?.podSelector, pod);
  const allowsTraffic = ({ spec }: NetworkPolicy): boolean => {
    const rules =
      direction === "Ingress" ? listKnownItems(spec?.ingress) : listKnownItems(spec?.egress);
    return rules.some((rule) => !isDnsRule(rule));
  };
  const isAllowed = [...foreign, ...desired].filter(applies).some(allowsTraffic);
  return isAllowed ? undefined : getName(foreign.find(applies) ?? {});
}

/** Returns true if a rule allows only DNS, as many default-deny setups do. */
function isDnsRule(rule: { ports?: NetworkPolicyPort[] }): boolean {
  const ports = listKnownItems(rule.ports).map(({ port }) => JSON.stringify(port ?? ""));
  return ports.length > 0 && ports.every((port) => /^"?(53|5353|dns(-tcp)?)"?$/.test(port));
}

function getPolicyTypes(policy: NetworkPolicy): readonly string[] {
  const types = listKnownStrings(policy.spec?.policyTypes);
  const hasEgress = policy.spec?.egress !== undefined;
  return types.length > 0 ? types : ["Ingress", ...(hasEgress ? ["Egress"] : [])];
}
