import { enforcedLevel } from "../../../../components/kubernetes";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectAt } from "../../util/json";
import { type Subject, usesHostNetwork } from "../context";
import { ok, fails, warning, type Finding } from "../result";
import { bareFindings, podFinding } from "./admission";
import { constraintBefore } from "./openShiftScc";

/** Checks whether each namespace exists, or will be created, and accepts the pod. */
export async function namespaceFindings(subject: Subject): Promise<Finding[]> {
  const statefulSets = objectsOf(subject.stack, "StatefulSet");
  return (await Promise.all(statefulSets.map((one) => findingsFor(subject, one)))).flat();
}

async function findingsFor({ api, stack }: Subject, statefulSet: JsonObject): Promise<Finding[]> {
  const name = namespaceOf(statefulSet) ?? "default";
  const found = await api.find({ apiVersion: "v1", kind: "Namespace", name });
  if (found !== undefined) {
    const labels = objectAt(found, "metadata", "labels") as Record<string, string>;
    const level = enforcedLevel({ labels });
    const pods = objectsOf(stack, "Pod").filter((pod) => (namespaceOf(pod) ?? "default") === name);
    return [
      levelFinding(name, level, statefulSet),
      await podFinding(api, name, statefulSet),
      ...(await bareFindings(api, name, pods)),
    ];
  }
  if (!objectsOf(stack, "Namespace").some((one) => nameOf(one) === name)) {
    return [fails(`${name} doesn't exist; create it, or set createNamespace: true.`)];
  }
  const lack = await constraintBefore(api, name, statefulSet);
  return [
    ok(`${name} doesn't exist yet; \`up\` creates it with the labels that it needs.`),
    ...(lack === undefined ? [] : [fails(lack)]),
  ];
}

function levelFinding(name: string, level: string, statefulSet: JsonObject): Finding {
  const isOnNode = usesHostNetwork(statefulSet);
  const enforced = `${name} enforces Pod Security "${level}"`;
  const label = "pod-security.kubernetes.io/enforce";
  if (isOnNode && level !== "privileged") {
    return fails(
      `${enforced}, and expose.hostNetwork needs "privileged"; label it ${label}=privileged, or use another namespace.`,
    );
  }
  return isOnNode || level === "restricted"
    ? ok(`${enforced}.`)
    : warning(
        `${enforced}, and the pod needs only "restricted"; label it ${label}=restricted, unless other pods there need more.`,
      );
}
