import { enforcedLevel } from "../../../../components/kubernetes";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectAt } from "../../util/json";
import { type Subject, usesHostNetwork } from "../context";
import { ok, fails, warning, type Finding } from "../result";
import { bareFindings, podFinding } from "./admission";
import { constraintBefore } from "./openShiftScc";

/** Checks that each namespace exists or will be created, and that it admits the pods. */
export async function namespaceFindings(context: Subject): Promise<Finding[]> {
  const statefulSets = objectsOf(context.stack, "StatefulSet");
  const findings = statefulSets.map((statefulSet) => checkNamespace(context, statefulSet));
  return (await Promise.all(findings)).flat();
}

async function checkNamespace(context: Subject, statefulSet: JsonObject): Promise<Finding[]> {
  const { api, stack } = context;
  const name = namespaceOf(statefulSet) ?? "default";
  const live = await api.find({ apiVersion: "v1", kind: "Namespace", name });
  if (live !== undefined) {
    const labels = objectAt(live, "metadata", "labels") as Record<string, string>;
    const level = enforcedLevel({ labels });
    const pods = objectsOf(stack, "Pod").filter((pod) => (namespaceOf(pod) ?? "default") === name);
    return [
      checkPodSecurity(name, level, statefulSet),
      await podFinding(api, name, statefulSet),
      ...(await bareFindings(api, name, pods)),
    ];
  }
  if (!objectsOf(stack, "Namespace").some((namespace) => nameOf(namespace) === name)) {
    return [fails(`Namespace ${name} doesn't exist. Create it, or set createNamespace: true.`)];
  }
  const sccProblem = await constraintBefore(api, name, statefulSet);
  return [
    ok(`Namespace ${name} doesn't exist yet. \`up\` creates it with the required labels.`),
    ...(sccProblem === undefined ? [] : [fails(sccProblem)]),
  ];
}

function checkPodSecurity(name: string, level: string, statefulSet: JsonObject): Finding {
  const hostNetwork = usesHostNetwork(statefulSet);
  const enforced = `Namespace ${name} enforces Pod Security "${level}"`;
  const label = "pod-security.kubernetes.io/enforce";
  if (hostNetwork && level !== "privileged") {
    return fails(
      `${enforced}, but expose.hostNetwork needs "privileged". Label it ${label}=privileged, or use another namespace.`,
    );
  }
  if (hostNetwork || level === "restricted") return ok(`${enforced}.`);
  return warning(
    `${enforced}, but the pod needs only "restricted". Label it ${label}=restricted, unless other pods in it need more.`,
  );
}
