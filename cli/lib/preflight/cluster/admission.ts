import { type Api, ApiError } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf, type RehearsedStack } from "../../pulumi/desiredState";
import { errorText } from "../../util/errors";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../util/json";
import { usesHostNetwork } from "../context";
import { ok, fails, warning, type Finding } from "../result";
import { constraintBefore, constraintText } from "./openShiftScc";

type Controller = "Job" | "StatefulSet";

/** A controller's ServiceAccount. Admission policies and OpenShift SCCs check the permissions of the requester. */
const getServiceAccount = (controller: Controller): string =>
  `system:serviceaccount:kube-system:${controller.toLowerCase()}-controller`;

/** A finding about a pod's admission. `PolicyRejection` marks a rejection that the update can't resolve. */
interface AdmissionFinding extends Finding {
  readonly code?: "NamespaceNotFound" | "PolicyRejection";
}

/** Dry-runs a StatefulSet's pod, so that Pod Security, quotas and admission policies check it like the real pod. */
export async function podFinding(
  api: Api,
  namespace: string,
  statefulSet: JsonObject,
): Promise<AdmissionFinding> {
  const pod = objectAt(statefulSet, "spec", "template");
  try {
    const admitted = await dryRunAs("StatefulSet", api, namespace, pod, statefulSet);
    return (
      checkMeshProxy(namespace, admitted) ?? ok(`Namespace ${namespace} accepts the pod (dry run).`)
    );
  } catch (error) {
    const reason = errorText(error);
    const isForbidden = error instanceof ApiError && error.code === 403;
    if (isForbidden && reason.includes("cannot create resource")) {
      return warning(`Skipped the pod dry run: you may not create pods in namespace ${namespace}.`);
    }
    return describeRejection(namespace, "the pod", reason, usesHostNetwork(statefulSet));
  }
}

/** Lists why the cluster will reject the stack's pods. Pulumi would only see that no pod appears. */
export async function refusedPods(api: Api, stack: RehearsedStack): Promise<string[]> {
  const rejections = objectsOf(stack, "StatefulSet").map(async (statefulSet) => {
    const namespace = namespaceOf(statefulSet) ?? "default";
    const { code, text } = await podFinding(api, namespace, statefulSet);
    if (code === "NamespaceNotFound") {
      return (await constraintBefore(api, namespace, statefulSet)) ?? [];
    }
    return code === "PolicyRejection" ? [text] : [];
  });
  return (await Promise.all(rejections)).flat();
}

/** Dry-runs the stack's bare pods. Reports a pod only if it is also rejected as a Job, which `up` falls back to. */
export async function bareFindings(
  api: Api,
  namespace: string,
  pods: readonly JsonObject[],
): Promise<Finding[]> {
  const findings = pods.map(async (pod) => {
    if ((await bareRefusal(api, namespace, pod)) === undefined) return [];
    const reason = await getPolicyRejection(dryRunAs("Job", api, namespace, pod));
    return reason === undefined
      ? []
      : [describeRejection(namespace, `pod ${nameOf(pod) ?? ""}`, reason)];
  });
  return (await Promise.all(findings)).flat();
}

/** Returns why admission policies reject a pod without a controller, or undefined if they accept it. */
export function bareRefusal(api: Api, namespace: string, pod: JsonObject) {
  return getPolicyRejection(api.dryRunCreate(buildPod(pod, buildMetadata(pod, namespace))));
}

async function getPolicyRejection(dryRun: Promise<unknown>): Promise<string | undefined> {
  const reason = await dryRun.then(() => "", errorText);
  return /denied the request|security context constraint/.test(reason) ? reason : undefined;
}

/** Matches rejections by a quota that requires limits, or by a LimitRange whose default is below the requests. */
const limitsPattern = /\blimits are required|must specify limits|equal to (cpu|memory) limit/;

function describeRejection(
  namespace: string,
  pod: string,
  reason: string,
  hostNetwork = false,
): AdmissionFinding {
  const reject = (text: string) => ({ ...fails(text), code: "PolicyRejection" as const });
  const prefix = `Namespace ${namespace} rejects ${pod}`;
  const mesh = Object.keys(meshOptOuts).find((proxy) =>
    reason.includes(proxy.replace("proxy", "init")),
  );
  if (mesh !== undefined) {
    return reject(
      `${prefix}, because a service mesh injects a container that Pod Security forbids. Set \`${meshOptOuts[mesh] ?? ""}\`.`,
    );
  }
  if (/security context constraint/i.test(reason)) {
    return reject(constraintText(namespace, pod, hostNetwork));
  }
  if (limitsPattern.test(reason)) {
    return reject(
      `${prefix}: ${reason}. Set default limits for all containers, such as \`containerLimits: { cpu: "2", memory: 2Gi }\`.`,
    );
  }
  const text = `${prefix}: ${reason}`;
  if (/namespaces ".*" not found/.test(reason)) {
    return { ...fails(text), code: "NamespaceNotFound" };
  }
  return reason.includes("denied the request") ? reject(text) : fails(text);
}

/** Dry-runs a pod as its controller would create it. Some clusters reject pods without an owner. */
async function dryRunAs(
  kind: Controller,
  api: Api,
  namespace: string,
  pod: JsonObject,
  workload: JsonObject = {},
): Promise<JsonObject> {
  const owner = {
    ...{ apiVersion: kind === "Job" ? "batch/v1" : "apps/v1", kind, controller: true },
    name: nameOf(workload) ?? "opennebula",
    uid: textAt(workload, "metadata", "uid") ?? "00000000-0000-4000-8000-000000000000",
  };
  const metadata = { ...buildMetadata(pod, namespace, owner.name), ownerReferences: [owner] };
  const owned = buildPod(pod, metadata);
  return api
    .as(getServiceAccount(kind))
    .dryRunCreate(owned)
    .catch((error: unknown) => {
      if (!/cannot impersonate/.test(errorText(error))) throw error;
      return api.dryRunCreate(owned);
    });
}

function buildPod({ spec = {} }: JsonObject, metadata: JsonObject): JsonObject {
  return { apiVersion: "v1", kind: "Pod", spec, metadata };
}

function buildMetadata(
  pod: JsonObject,
  namespace: string,
  name = nameOf(pod) ?? "opennebula",
): JsonObject {
  const { name: _, ...rest } = objectAt(pod, "metadata");
  return { ...rest, namespace, generateName: `${name}-doctor-` };
}

/** The input that opts a pod out of a service mesh's sidecar injection, by the sidecar's name. */
const meshOptOuts: Readonly<Record<string, string>> = {
  "istio-proxy": 'labels: { sidecar.istio.io/inject: "false" }',
  "linkerd-proxy": "annotations: { linkerd.io/inject: disabled }",
};

// In SSH and MySQL the server sends first, but the mesh proxy waits for the client.
function checkMeshProxy(namespace: string, pod: JsonObject): Finding | undefined {
  const containers = ["containers", "initContainers"].flatMap((key) => objectsAt(pod, "spec", key));
  const name = containers
    .flatMap((container) => textAt(container, "name") ?? [])
    .find((key) => meshOptOuts[key]);
  return name === undefined
    ? undefined
    : warning(
        `Namespace ${namespace} injects the ${name} sidecar, which may block SSH from hypervisors. Set \`${meshOptOuts[name] ?? ""}\`.`,
      );
}
