// Why a load balancer doesn't give a Service the requested address. Kubernetes has no standard field for that.
import { type Cluster, getObjectPath, parseEvents } from "../../kubernetes";
import { getArray, getString } from "../../util";

/** A load balancer's reason for not assigning an address. */
export interface Refusal {
  readonly message: string;
  /** False if the load balancer reports errors that it will overcome in the same way. */
  readonly isDefinite: boolean;
}

/** MetalLB's event reasons. */
const definiteReasons = ["AllocationFailed", "LoadBalancerFailed"];
/** The event reasons of cloud controller managers, including kube-vip's, of GKE and of the AWS Load Balancer Controller. */
const retriedReasons = [
  "SyncLoadBalancerFailed",
  "SyncExternalLoadBalancerFailed",
  "FailedBuildModel",
  "FailedDeployModel",
];
const ciliumCondition = "cilium.io/IPAMRequestSatisfied";

/** Returns when Pulumi last changed a live object, by the API server's clock, in milliseconds since the epoch. */
export function readChangeTime(object: unknown): number {
  const times = getArray(object, "metadata", "managedFields")
    .filter((entry) => getString(entry, "manager")?.startsWith("pulumi-"))
    .map((entry) => Date.parse(getString(entry, "time") ?? "") || 0);
  return Math.max(0, ...times);
}

/** Returns the latest refusal since a live Service was last changed. */
export async function findRefusal(
  cluster: Cluster,
  service: unknown,
): Promise<Refusal | undefined> {
  const condition = getArray(service, "status", "conditions").find(
    (entry) =>
      getString(entry, "type") === ciliumCondition && getString(entry, "status") === "False",
  );
  if (condition) return { message: getString(condition, "message") ?? "", isDefinite: true };

  const [namespace, uid = ""] = ["namespace", "uid"].map((key) =>
    getString(service, "metadata", key),
  );
  const query = new URLSearchParams({ fieldSelector: `involvedObject.uid=${uid}` }).toString();
  const { object } = await cluster.get(`${getObjectPath("Event", undefined, namespace)}?${query}`);
  const changeTime = readChangeTime(service);
  const events = parseEvents(getArray(object, "items"));
  if (events.length === 0) return findMissingPool(cluster);
  const event = events
    .filter(({ reason }) => [...definiteReasons, ...retriedReasons].includes(reason))
    .filter(({ time }) => time >= changeTime)
    .at(-1);
  return event && { message: event.message, isDefinite: definiteReasons.includes(event.reason) };
}

// MetalLB ignores Services until it has a configuration, which the same update may still create.
async function findMissingPool(cluster: Cluster): Promise<Refusal | undefined> {
  const { object } = await cluster.get("/apis/metallb.io/v1beta1/ipaddresspools?limit=1");
  const isEmpty = object !== undefined && getArray(object, "items").length === 0;
  return isEmpty ? { message: "MetalLB has no IPAddressPool", isDefinite: false } : undefined;
}
