import type { Api } from "../../kubernetes/client";
import { kindOf, nameOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../util/json";
import { enumerated, sizeText } from "../../util/text";
import type { Subject } from "../context";
import { ok, warning, type Finding } from "../result";
import { owns, podsOf, type WantedPod } from "./desiredPods";
import {
  acceptsNeighbours,
  type Amounts,
  freeOn,
  isInTerms,
  isSelected,
  processorsOf,
  requestsOf,
  tolerates,
} from "./nodes";

/** A node, what is free there, and which pods stay there. */
interface Room {
  readonly node: JsonObject;
  readonly free: Amounts;
  readonly pods: readonly JsonObject[];
}

/** Checks whether the cluster's nodes have room for the front-end's pods. */
export async function roomFindings({ api, stack }: Subject): Promise<Finding[]> {
  const problem = await missingRoom(api, stack);
  return [
    problem === undefined ? ok("the nodes have room for the stack's pods.") : warning(problem),
  ];
}

/**
 * Says which pod finds no node, and why; undefined if all find one. Pods that run already keep their place, and so does a
 * pod that an update replaces.
 */
export async function missingRoom(api: Api, stack: Subject["stack"]): Promise<string | undefined> {
  const workloads = ["StatefulSet", "Deployment"].flatMap((kind) => objectsOf(stack, kind));
  const [nodes, all] = await Promise.all([api.list("v1", "Node"), api.list("v1", "Pod")]);
  if (workloads.length === 0 || nodes.length === 0) return undefined;
  const isNew = (one: JsonObject): boolean => !all.some((pod) => owns(one, pod));
  const foreign = foreignProcessor(workloads.filter(isNew), nodes);
  if (foreign !== undefined) return foreign;
  const pods = all.filter((pod) => nodeOf(pod) !== undefined);
  const others = pods.filter((pod) => staysThere(pod) && !workloads.some((one) => owns(one, pod)));
  let rooms = roomsOf(nodes, others);
  const waiting: WantedPod[] = [];
  for (const workload of workloads) {
    const own = new Set(pods.filter((pod) => owns(workload, pod)));
    for (const wanted of await podsOf(api, workload)) {
      const isSet = kindOf(workload) === "StatefulSet";
      const there = [...own].find((pod) => !isSet || nameOf(pod) === nameOf(wanted.pod));
      if (there) own.delete(there);
      const room = there && rooms.find(({ node }) => nameOf(node) === nodeOf(there));
      if (room && keepsPlace(wanted, there, room)) rooms = withPod(rooms, room, wanted);
      else waiting.push(wanted);
    }
  }
  // The scheduler fills the emptiest node first. A pod that finds room in another order isn't worth an alarm.
  const refusal = refusalFor(waiting, rooms, -1);
  return refusal === undefined ? refusal : refusalFor(waiting, rooms, 1) && refusal;
}

/** Says that no node has the kind of processor that the image runs on. */
function foreignProcessor(
  workloads: readonly JsonObject[],
  nodes: readonly JsonObject[],
): string | undefined {
  const there = processorsOf(nodes);
  const path = ["spec", "template", "spec", "nodeSelector", "kubernetes.io/arch"];
  const wanted = workloads.flatMap((one) => textAt(one, ...path) ?? []);
  const missing = wanted.find((kind) => there.length > 0 && !there.includes(kind));
  if (missing === undefined) return undefined;
  const [kind = ""] = there;
  return `the image is for ${missing} processors, and the nodes have ${enumerated(there)}; set \`image.build.platform\` to linux/${kind}, or choose another cluster.`;
}

/** Pods that end by themselves make room soon. */
function staysThere(pod: JsonObject): boolean {
  const isEnding = valueAt(pod, "metadata", "deletionTimestamp") !== undefined;
  const isDone = ["Succeeded", "Failed"].includes(textAt(pod, "status", "phase") ?? "");
  const owners = objectsAt(pod, "metadata", "ownerReferences");
  return !isEnding && !isDone && !owners.some(({ kind }) => kind === "Job");
}

function nodeOf(pod: JsonObject): string | undefined {
  return textAt(pod, "spec", "nodeName");
}

function roomsOf(nodes: readonly JsonObject[], pods: readonly JsonObject[]): Room[] {
  const byNode = new Map(nodes.map((node) => [nameOf(node), [] as JsonObject[]]));
  for (const pod of pods) byNode.get(nodeOf(pod))?.push(pod);
  return nodes.map((node) => roomOn(node, byNode.get(nameOf(node)) ?? []));
}

function roomOn(node: JsonObject, pods: readonly JsonObject[]): Room {
  return { node, free: freeOn(node, pods), pods };
}

function keepsPlace({ pod }: WantedPod, there: JsonObject, { free }: Room): boolean {
  const asked = requestsOf(pod);
  return [requestsOf(there), free].some((has) => exceeding(asked, has).length === 0);
}

function withPod(rooms: readonly Room[], chosen: Room, { pod }: WantedPod): Room[] {
  const fuller = roomOn(chosen.node, [...chosen.pods, pod]);
  return rooms.map((room) => (room === chosen ? fuller : room));
}

/** Gives each pod a node, and says which one finds none. ORDER is 1 to fill the fullest node first, -1 for the emptiest. */
function refusalFor(
  waiting: readonly WantedPod[],
  given: readonly Room[],
  order: 1 | -1,
): string | undefined {
  const choices = waiting.map((wanted) => ({
    wanted,
    count: given.filter((room) => obstacleAt(wanted, room, given) === undefined).length,
  }));
  let rooms = given;
  // Those with the fewest nodes to choose from come first.
  for (const { wanted } of choices.sort((a, b) => a.count - b.count)) {
    const [best] = rooms
      .filter((room) => obstacleAt(wanted, room, rooms) === undefined)
      .sort((a, b) => order * ((a.free["cpu"] ?? 0) - (b.free["cpu"] ?? 0)));
    if (best === undefined) return refusalText(wanted, rooms);
    rooms = withPod(rooms, best, wanted);
  }
  return undefined;
}

/** Reason why a node doesn't take a pod, as the end of a sentence about the node. */
function obstacleAt(
  { pod, places }: WantedPod,
  { node, free }: Room,
  rooms: readonly Room[],
): string | undefined {
  if (!isSelected(pod, node)) return "isn't one that `scheduling` selects";
  if (!places.every((place) => isInTerms(place, node))) return "doesn't reach its volume";
  if (!tolerates(pod, node)) return "has a taint that it doesn't tolerate";
  if (!acceptsNeighbours(pod, node, rooms)) return "doesn't match its affinity rules";
  const lacking = exceeding(requestsOf(pod), free);
  return lacking.length === 0
    ? undefined
    : `has only ${enumerated(lacking.map((name) => amountText(name, free[name] ?? 0)))} free`;
}

/** Names of what is asked for beyond what there is. */
function exceeding(asked: Amounts, free: Amounts): string[] {
  // Sums of thousandths aren't exact.
  return Object.keys(asked).filter(
    (name) => (asked[name] ?? 0) > Math.max(0, (free[name] ?? 0) * (1 + 1e-9)),
  );
}

const most = 3;

function refusalText(wanted: WantedPod, rooms: readonly Room[]): string {
  const reasons = rooms.map(
    (room) => `${nameOf(room.node) ?? ""} ${obstacleAt(wanted, room, rooms) ?? ""}`,
  );
  const more = reasons.length - most;
  const listed = more > 0 ? [...reasons.slice(0, most), `${more} more refuse it as well`] : reasons;
  const asked = requestsOf(wanted.pod);
  const wish = ["cpu", "memory"].map((name) => amountText(name, asked[name] ?? 0)).join(" and ");
  return (
    `no node has room for the pod ${nameOf(wanted.pod) ?? ""}, which asks for ${wish} (${listed.join("; ")}); ` +
    "make room or add a node, unless the cluster adds one by itself."
  );
}

function amountText(name: string, amount: number): string {
  const left = Math.max(0, amount);
  if (name === "cpu") return `${Math.round(left * 1000) / 1000} CPU`;
  return name === "memory" ? `${sizeText(left)} of memory` : `${left} ${name}`;
}
