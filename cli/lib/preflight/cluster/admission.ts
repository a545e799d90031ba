import { type Api, ApiError } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf, type RehearsedStack } from "../../pulumi/desiredState";
import { errorText } from "../../util/errors";
import { asObject, type JsonObject, objectAt, objectsAt, textAt } from "../../util/json";
import { usesHostNetwork } from "../context";
import { ok, fails, warning, type Finding } from "../result";
import { constraintBefore, constraintText } from "./openShiftScc";

type Maker = "Job" | "StatefulSet";

/** The account that makes the pods of a kind. Policies and OpenShift look at the rights of who asks. */
const accountOf = (maker: Maker): string =>
  `system:serviceaccount:kube-system:${maker.toLowerCase()}-controller`;

/** Asks the API server for a dry run, in which Pod Security, quotas and policies check the pod as they will check the real one. */
export async function podFinding(
  api: Api,
  namespace: string,
  statefulSet: JsonObject,
): Promise<Finding> {
  const { metadata, spec = {} } = objectAt(statefulSet, "spec", "template");
  const pod = { apiVersion: "v1", kind: "Pod", metadata: asObject(metadata), spec };
  try {
    const made = await tryFrom("StatefulSet", api, namespace, pod, statefulSet);
    return proxyFinding(namespace, made) ?? ok(`${namespace} accepts the pod, by a dry run.`);
  } catch (error) {
    const reason = errorText(error);
    const isForbidden = error instanceof ApiError && error.code === 403;
    if (isForbidden && reason.includes("cannot create resource")) {
      return warning(`this user may not create pods in ${namespace}, so the pod isn't checked.`);
    }
    return fails(refusalText(namespace, "the pod", reason, usesHostNetwork(statefulSet)));
  }
}

/** Why the cluster will refuse pods of a stack. The engine only sees that none comes. */
export async function refusedPods(api: Api, stack: RehearsedStack): Promise<string[]> {
  const found = objectsOf(stack, "StatefulSet").map(async (one) => {
    const namespace = namespaceOf(one) ?? "default";
    const { verdict, text } = await podFinding(api, namespace, one);
    if (/namespaces ".*" not found/.test(text)) {
      return (await constraintBefore(api, namespace, one)) ?? [];
    }
    const isKnown = /oc adm policy|denied the request|a service mesh|`containerLimits/.test(text);
    return verdict === "fails" && isKnown ? [text] : [];
  });
  return (await Promise.all(found)).flat();
}

/**
 * Asks in the same way about pods that try what others need. Says only what is wrong: where a policy takes no pod without
 * a controller, `up` makes Jobs of them.
 */
export async function bareFindings(
  api: Api,
  namespace: string,
  pods: readonly JsonObject[],
): Promise<Finding[]> {
  const found = pods.map(async (pod) => {
    const name = nameOf(pod) ?? "";
    if ((await bareRefusal(api, namespace, pod)) === undefined) return [];
    const reason = await jobRefusal(api, namespace, pod);
    return reason === undefined ? [] : [fails(refusalText(namespace, `the pod ${name}`, reason))];
  });
  return (await Promise.all(found)).flat();
}

/** Why policies refuse a pod that nobody owns; undefined if they take it. */
export function bareRefusal(api: Api, namespace: string, pod: JsonObject) {
  const metadata = named(pod, namespace);
  return refusalIn(api.dryRunCreate({ apiVersion: "v1", kind: "Pod", ...specOf(pod), metadata }));
}

/** Why policies refuse the same pod of a Job. */
export function jobRefusal(api: Api, namespace: string, pod: JsonObject) {
  return refusalIn(tryFrom("Job", api, namespace, pod));
}

async function refusalIn(trial: Promise<unknown>): Promise<string | undefined> {
  const reason = await trial.then(() => "", errorText);
  return /denied the request|security context constraint/.test(reason) ? reason : undefined;
}

/** A quota wants limits, or a LimitRange gives less than containers ask for. */
const isOfLimits = /\blimits are required|must specify limits|equal to (cpu|memory) limit/;

const limitsAdvice =
  '; give limits for all containers that have none, such as `containerLimits: { cpu: "2", memory: 2Gi }`.';

function refusalText(namespace: string, pod: string, reason: string, isOnNode = false): string {
  const mesh = Object.keys(keptOut).find((proxy) =>
    reason.includes(proxy.replace("proxy", "init")),
  );
  if (mesh !== undefined) {
    return `${namespace} refuses ${pod}, since a service mesh adds a container to it that Pod Security forbids; write \`${keptOut[mesh] ?? ""}\`.`;
  }
  if (!/security context constraint/i.test(reason)) {
    return `${namespace} refuses ${pod}: ${reason}${isOfLimits.test(reason) ? limitsAdvice : ""}`;
  }
  return constraintText(namespace, pod, isOnNode);
}

/** The dry run of a pod as a controller makes it: some clusters refuse one that nobody owns. */
async function tryFrom(
  kind: Maker,
  api: Api,
  namespace: string,
  pod: JsonObject,
  maker: JsonObject = {},
): Promise<JsonObject> {
  const owner = {
    ...{ apiVersion: kind === "Job" ? "batch/v1" : "apps/v1", kind, controller: true },
    name: nameOf(maker) ?? "opennebula",
    uid: textAt(maker, "metadata", "uid") ?? "00000000-0000-4000-8000-000000000000",
  };
  const metadata = { ...named(pod, namespace, owner.name), ownerReferences: [owner] };
  const owned = { apiVersion: "v1", kind: "Pod", ...specOf(pod), metadata };
  return api
    .as(accountOf(kind))
    .dryRunCreate(owned)
    .catch((error: unknown) => {
      if (!/cannot impersonate/.test(errorText(error))) throw error;
      return api.dryRunCreate(owned);
    });
}

function specOf({ spec = {} }: JsonObject): JsonObject {
  return { spec };
}

function named(pod: JsonObject, namespace: string, name = nameOf(pod) ?? "opennebula"): JsonObject {
  const { name: _, ...rest } = objectAt(pod, "metadata");
  return { ...rest, namespace, generateName: `${name}-doctor-` };
}

/** How a pod keeps out the proxy that a service mesh adds to it, by the proxy's name. */
const keptOut: Readonly<Record<string, string>> = {
  "istio-proxy": 'labels: { sidecar.istio.io/inject: "false" }',
  "linkerd-proxy": "annotations: { linkerd.io/inject: disabled }",
};

// In SSH and MySQL the server speaks first, while the proxy waits for the client.
function proxyFinding(namespace: string, pod: JsonObject): Finding | undefined {
  const containers = ["containers", "initContainers"].flatMap((key) => objectsAt(pod, "spec", key));
  const name = containers
    .map((one) => nameOf({ metadata: one }))
    .find((one) => one && keptOut[one]);
  return name === undefined
    ? undefined
    : warning(
        `${namespace} adds the container ${name} to the pod, through which hypervisors may not reach SSH; write \`${keptOut[name] ?? ""}\`.`,
      );
}
