import type { Api } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf, type RehearsedStack } from "../../pulumi/desiredState";
import { type JsonObject, objectAt, objectsAt, textsAt, valueAt } from "../../util/json";
import { isChosen } from "../cluster/nodes";
import { type Subject, usesHostNetwork } from "../context";
import { fails, type Finding, ok } from "../result";

type Direction = "Ingress" | "Egress";

/** Checks whether other NetworkPolicies close all connections of the stack's pods. */
export async function closedFindings({ api, stack }: Subject): Promise<Finding[]> {
  const closed = await closedConnections(api, stack);
  return closed.length > 0
    ? closed.map(fails)
    : [ok("no NetworkPolicy closes all connections of the front-end.")];
}

/**
 * Companies often close each namespace by a policy of its own. No front-end would get ready there, since its Jobs ask the
 * cluster's API server.
 */
export async function closedConnections(api: Api, stack: RehearsedStack): Promise<string[]> {
  const frontEnds = objectsOf(stack, "StatefulSet").filter((one) => !usesHostNetwork(one));
  const found = frontEnds.map(async (frontEnd) => {
    const namespace = namespaceOf(frontEnd) ?? "default";
    const isThere = (one: JsonObject): boolean => (namespaceOf(one) ?? "default") === namespace;
    const own = objectsOf(stack, "NetworkPolicy").filter(isThere);
    const there = await api.list("networking.k8s.io/v1", "NetworkPolicy", namespace);
    const foreign = there.filter((one) => !own.some((other) => nameOf(other) === nameOf(one)));
    const closing = (direction: Direction, pods: readonly JsonObject[]): string | undefined =>
      pods.map((pod) => closingPolicy(direction, pod, foreign, own)).find(Boolean);
    const pod = objectAt(frontEnd, "spec", "template");
    const jobs = objectsOf(stack, "Job").filter(isThere);
    const all = [pod, ...jobs.map((job) => objectAt(job, "spec", "template"))];
    const [inwards, outwards] = [closing("Ingress", [pod]), closing("Egress", all)];
    const policy = (name: string): string => `the NetworkPolicy ${name} in namespace ${namespace}`;
    return [
      ...(inwards === undefined
        ? []
        : [`${policy(inwards)} lets nobody reach the front-end; write \`access: {}\`.`]),
      ...(outwards === undefined
        ? []
        : [
            `${policy(outwards)} doesn't let the pods out, and their Jobs need the API server; apply the policy opennebula-out of docs/configuration/networking.md.`,
          ]),
    ];
  });
  return [...new Set((await Promise.all(found)).flat())];
}

/** The foreign policy that closes a direction for a pod, if no other one opens a part of it. */
function closingPolicy(
  direction: Direction,
  pod: JsonObject,
  foreign: readonly JsonObject[],
  own: readonly JsonObject[],
): string | undefined {
  const applies = (policy: JsonObject): boolean =>
    typesOf(policy).includes(direction) && isChosen(valueAt(policy, "spec", "podSelector"), pod);
  const opens = (policy: JsonObject): boolean =>
    objectsAt(policy, "spec", direction.toLowerCase()).some((rule) => !isForNames(rule));
  const isOpened = [...foreign, ...own].filter(applies).some(opens);
  return isOpened ? undefined : nameOf(foreign.find(applies) ?? {});
}

/** Many policies that close everything let pods ask for names. */
function isForNames(rule: JsonObject): boolean {
  const ports = objectsAt(rule, "ports").map(({ port }) => JSON.stringify(port ?? ""));
  return ports.length > 0 && ports.every((port) => /^"?(53|5353|dns(-tcp)?)"?$/.test(port));
}

function typesOf(policy: JsonObject): readonly string[] {
  const types = textsAt(policy, "spec", "policyTypes");
  const hasEgress = valueAt(policy, "spec", "egress") !== undefined;
  return types.length > 0 ? types : ["Ingress", ...(hasEgress ? ["Egress"] : [])];
}
