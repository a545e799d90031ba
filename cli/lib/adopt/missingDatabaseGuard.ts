import { claimName } from "../../../components/kubernetes";
import { componentType, shell } from "../../../components/util";
import { commandName } from "../args/parse";
import { addressOf, type Api } from "../kubernetes/client";
import { instanceOf, isFrontEnd } from "../kubernetes/frontEndLabels";
import { kindOf, nameOf, namespaceOf, newestFirst } from "../kubernetes/objectMeta";
import { leavingText } from "../kubernetes/terminatingPvc";
import { Failure } from "../util/errors";
import { type JsonObject, objectAt, textAt, valueAt } from "../util/json";

type Cluster = Pick<Api, "find" | "list">;

/** What has to be known of the program. */
interface Program {
  /** It restores a backup. */
  readonly restores: (frontEnd: string) => Promise<boolean>;
  /** Why it fails; undefined if it doesn't. */
  readonly fault: () => Promise<string | undefined>;
}

/**
 * Refuses an update that would begin an empty cloud in the place of one whose database is gone, as after somebody has deleted
 * the namespace. It also refuses one while a claim is being deleted.
 */
export async function refuseEmptyCloud(
  api: Cluster,
  recorded: readonly JsonObject[],
  program: Program,
): Promise<void> {
  const inputs = recorded.map((one) => objectAt(one, "inputs"));
  for (const set of inputs.filter(isFrontEnd)) {
    const [name, namespace] = [nameOf(set) ?? "", namespaceOf(set) ?? "default"];
    const ordinals = Array.from({ length: Number(valueAt(set, "spec", "replicas") ?? 1) || 1 });
    const names = ordinals.map((_, ordinal) => claimName(name, ordinal));
    const claims = inputs.filter((one) => isClaimOf(one, name, namespace));
    const isData = (one: JsonObject): boolean => names.includes(nameOf(one) ?? "");
    const found = (await Promise.all(claims.map((claim) => api.find(addressOf(claim))))).filter(
      (claim) => claim !== undefined,
    );
    // Of several replicas, one has the database for all.
    const data = found.filter(isData);
    const isSpare = data.some((claim) => leavingText(claim) === undefined);
    const leaving = found.filter((claim) => !isSpare || !isData(claim)).map(leavingText);
    const advice = leaving.find((text) => text !== undefined);
    if (advice !== undefined) throw new Failure(advice);
    if (!claims.some(isData) || isOnServer(recorded, name)) continue;
    if (data.length > 0 || (await program.restores(name))) continue;
    const volume = await volumeOf(api, name, namespace);
    // Without the old claim's uid, the next claim gets the volume with its data.
    if (volume !== undefined && !isClaimed(volume)) continue;
    const fault = await program.fault();
    throw new Failure(await sentence(api, name, namespace, { volume, fault }));
  }
}

function isClaimOf(object: JsonObject, frontEnd: string, namespace: string): boolean {
  const isClaim = kindOf(object) === "PersistentVolumeClaim";
  return isClaim && instanceOf(object) === frontEnd && namespaceOf(object) === namespace;
}

/** True if the users are in a database server outside the cluster. */
function isOnServer(recorded: readonly JsonObject[], name: string): boolean {
  const component = recorded.find(
    (one) => one["type"] === componentType && textAt(one, "urn")?.endsWith(`::${name}`),
  );
  const database = valueAt(component, "inputs", "database");
  return database !== undefined && valueAt(database, "bundled") === undefined;
}

async function sentence(
  api: Cluster,
  name: string,
  namespace: string,
  { volume, fault }: { volume: JsonObject | undefined; fault: string | undefined },
): Promise<string> {
  const place = { apiVersion: "v1", kind: "Namespace", name: namespace };
  const isThere = (await api.find(place)) !== undefined;
  const what = isThere ? `The claim ${claimName(name)}` : `The namespace ${namespace}`;
  if (fault !== undefined) {
    return `${what} is gone, and with it the database of ${name}. The program fails, so nobody knows whether it restores a backup; correct this first: ${fault}`;
  }
  const again = `${commandName} up --refresh`;
  const change = '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}';
  const advice =
    volume === undefined
      ? "If it runs in another cluster, choose that one. To have the cloud back, restore a backup"
      : `Its volume is still there: to give it to the new front-end, run ${shell`kubectl patch pv ${nameOf(volume) ?? ""} --type merge -p ${change}`}, then ${again}`;
  return (
    `${what} is gone, and with it the database of ${name}: \`up\` would begin an empty cloud, beside virtual machines that still run. ` +
    `${advice} (docs/backup/disaster-recovery.md, "Recover from a deleted namespace"). To begin anew, run ${again} --new-cloud.`
  );
}

/** The newest volume that outlived the claim, if its reclaim policy is Retain and this user may look. */
async function volumeOf(
  api: Cluster,
  name: string,
  namespace: string,
): Promise<JsonObject | undefined> {
  const volumes = await api.list("v1", "PersistentVolume").catch(() => []);
  // Those of earlier front-ends with the same name may be there too.
  const own = volumes.filter((volume) => {
    const claim = objectAt(volume, "spec", "claimRef");
    return claim["name"] === claimName(name) && claim["namespace"] === namespace;
  });
  return newestFirst(own)[0];
}

/** True if a volume still belongs to a claim of the past. */
function isClaimed(volume: JsonObject): boolean {
  return textAt(volume, "spec", "claimRef", "uid") !== undefined;
}
