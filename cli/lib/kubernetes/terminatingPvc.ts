import { shell } from "../../../components/util";
import { commandName } from "../args/parse";
import { type JsonObject, textAt } from "../util/json";
import { instanceOf } from "./frontEndLabels";
import { nameOf, namespaceOf } from "./objectMeta";

/**
 * What to do about a claim that somebody has deleted; undefined if nobody has. Kubernetes waits with it until no pod uses the claim,
 * so that nothing happens at first, and the next restart ends the data.
 */
export function leavingText(claim: JsonObject | undefined): string | undefined {
  const volume = textAt(claim, "spec", "volumeName");
  const isLeaving = textAt(claim, "metadata", "deletionTimestamp") !== undefined;
  if (claim === undefined || volume === undefined || !isLeaving) return undefined;
  const [name = "", namespace = ""] = [nameOf(claim), namespaceOf(claim)];
  const frontEnd = instanceOf(claim) ?? "";
  const set = /-database-\d+$/.test(name) ? `${frontEnd}-database` : frontEnd;
  const patched = (spec: object): string =>
    shell`kubectl patch pv ${volume} --type merge -p ${JSON.stringify({ spec })}`;
  const commands = [
    patched({ persistentVolumeReclaimPolicy: "Retain" }),
    shell`kubectl -n ${namespace} scale statefulset ${set} --replicas=0`,
    shell`kubectl -n ${namespace} wait --for=delete pvc ${name} --timeout=5m`,
    patched({ claimRef: { uid: null, resourceVersion: null } }),
    `${commandName} up --refresh`,
  ];
  return (
    `Somebody has deleted the claim ${name}: it goes, with all that is on it, as soon as its pod stops. ` +
    `To keep the data, run these commands, and restart nothing before the first one:\n  ${commands.join("\n  ")}`
  );
}
