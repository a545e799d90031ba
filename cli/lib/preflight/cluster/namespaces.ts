import { getPodSecurityLevel } from "../../../../components/kubernetes";
import type { KubeApi } from "../../kubernetes/client";
import type { StatefulSet } from "../../kubernetes/kinds";
import { getKind, getName, getNamespace } from "../../kubernetes/objects";
import { type DesiredState, listDesiredObjects } from "../../pulumi/desiredState";
import { getErrorMessage } from "../../util/errors";
import {
  fail,
  pass,
  type PreflightContext,
  type PreflightFinding,
  usesHostNetwork,
  warn,
} from "../check";
import { checkOtherPods, checkPodAdmission, checkSccAccess } from "./admission";

/** Checks that each namespace exists or will be created, and that it admits the pods. */
export async function checkNamespaces(context: PreflightContext): Promise<PreflightFinding[]> {
  const statefulSets = listDesiredObjects(context.stack, "StatefulSet");
  const findings = statefulSets.map((statefulSet) => checkNamespace(context, statefulSet));
  return (await Promise.all(findings)).flat();
}

async function checkNamespace(
  context: PreflightContext,
  statefulSet: StatefulSet,
): Promise<PreflightFinding[]> {
  const { api, stack } = context;
  const name = getNamespace(statefulSet) ?? "default";
  const live = await api.find({ apiVersion: "v1", kind: "Namespace", name });
  if (live !== undefined) {
    const labels = live.metadata?.labels ?? {};
    const level = getPodSecurityLevel({ labels });
    return [
      checkPodSecurity(name, level, statefulSet),
      await checkPodAdmission(api, name, statefulSet),
      ...(await checkOtherPods(api, name, stack)),
    ];
  }
  if (!listDesiredObjects(stack, "Namespace").some((namespace) => getName(namespace) === name)) {
    return [fail(`Namespace ${name} doesn't exist. Create it, or set createNamespace: true.`)];
  }
  const sccProblem = await checkSccAccess(api, name, statefulSet);
  return [
    pass(`Namespace ${name} doesn't exist yet. \`up\` creates it with the required labels.`),
    ...(sccProblem === undefined ? [] : [fail(sccProblem)]),
  ];
}

function checkPodSecurity(name: string, level: string, statefulSet: StatefulSet): PreflightFinding {
  const hostNetwork = usesHostNetwork(statefulSet);
  const enforced = `Namespace ${name} enforces Pod Security "${level}"`;
  const label = "pod-security.kubernetes.io/enforce";
  if (hostNetwork && level !== "privileged") {
    return fail(
      `${enforced}, but expose.hostNetwork needs "privileged". Label it ${label}=privileged, or use another namespace.`,
    );
  }
  if (hostNetwork || level === "restricted") return pass(`${enforced}.`);
  return warn(
    `${enforced}, but the pod needs only "restricted". Label it ${label}=restricted, unless other pods in it need more.`,
  );
}

/** Reports the objects that a ResourceQuota or LimitRange rejects. */
export async function checkQuotas({ api, stack }: PreflightContext): Promise<PreflightFinding[]> {
  return (await findQuotaViolations(api, stack)).map(fail);
}

/** Dry-runs the stack's Services and PVCs against ResourceQuotas and LimitRanges, which a preview doesn't check. */
export async function findQuotaViolations(api: KubeApi, stack: DesiredState): Promise<string[]> {
  const objects = (["Service", "PersistentVolumeClaim"] as const).flatMap((kind) =>
    listDesiredObjects(stack, kind),
  );
  const violations = objects.map(async (object) => {
    const reason = await api
      .dryRunApply(object, "opennebula-kubernetes")
      .then(() => "", getErrorMessage);
    if (!/exceeded quota|(maximum|minimum) \S+ usage/.test(reason)) return [];
    return `The cluster rejects ${getKind(object)} ${getName(object) ?? ""}: ${reason}. Request less, or have the limit raised.`;
  });
  return (await Promise.all(violations)).flat();
}
