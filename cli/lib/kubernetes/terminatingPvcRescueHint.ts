import { shell } from "../../../components/util";
import { commandName } from "../args/parse";
import { type JsonObject, getString } from "../util/json";
import { getInstanceName } from "./findFrontEndExecPod";
import { isTerminating, getName, getNamespace } from "./objectMetadataHelpers";

/**
 * Returns the steps that save the data of a terminating PVC, or undefined if the PVC isn't terminating. Kubernetes
 * defers the deletion while a pod uses the PVC, so the data is lost only at the next restart.
 */
export function describeTerminatingPvc(pvc: JsonObject | undefined): string | undefined {
  const volume = getString(pvc, "spec", "volumeName");
  if (pvc === undefined || volume === undefined || !isTerminating(pvc)) return undefined;
  const [name = "", namespace = ""] = [getName(pvc), getNamespace(pvc)];
  const frontEnd = getInstanceName(pvc) ?? "";
  const statefulSet = /-database-\d+$/.test(name) ? `${frontEnd}-database` : frontEnd;
  const formatPatch = (spec: object): string =>
    shell`kubectl patch pv ${volume} --type merge -p ${JSON.stringify({ spec })}`;
  const commands = [
    formatPatch({ persistentVolumeReclaimPolicy: "Retain" }),
    shell`kubectl -n ${namespace} scale statefulset ${statefulSet} --replicas=0`,
    shell`kubectl -n ${namespace} wait --for=delete pvc ${name} --timeout=5m`,
    formatPatch({ claimRef: { uid: null, resourceVersion: null } }),
    `${commandName} up --refresh`,
  ];
  return (
    `PersistentVolumeClaim ${name} is terminating. Its data will be lost when the pod stops. ` +
    `To keep the data, run these commands, and don't restart anything before the first:\n  ${commands.join("\n  ")}`
  );
}
