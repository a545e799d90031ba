// The address that a load balancer has assigned to a Service, and the annotations that requested it.
import { isIP, isIPv4 } from "node:net";
import * as pulumi from "@pulumi/pulumi";
import { type Cluster, describeFailure, getObjectPath } from "../../kubernetes";
import { getArray, getErrorMessage, getString, getValue, tryParseJson } from "../../util";

/** The annotations of a Service that request an address or a pool. */
export type AddressRequest = Readonly<Record<string, string>>;

/** An address that a Service has had, and the request that was in effect. */
export interface Assignment {
  readonly address: string;
  readonly request: AddressRequest;
}

/** Matches the annotations that request an address or a pool. Most load balancers have had several prefixes. */
export const addressKey =
  /\/(loadBalancerIPs|address-pool|(lb-ipam-|reserved-)?ips|load-balancer-ip-addresses)$|^purelb\.io\/addresses$|-(ipv4|ipv4-addresses|eip-allocations|pip-name)$/i;

/** Annotation with a Service's last assignment. Pulumi's state can't hold it, because a failed update overwrites that. */
const recordKey = "opennebula-kubernetes/last-assignment";

function listIngressAddresses(service: unknown): string[] {
  return getArray(service, "status", "loadBalancer", "ingress").flatMap(
    (entry) => getString(entry, "ip") ?? getString(entry, "hostname") ?? [],
  );
}

/** Returns the load balancer's first IPv4 address or, failing that, its first other address or hostname. */
export function selectIngressAddress(service: unknown): string | undefined {
  const addresses = listIngressAddresses(service);
  return addresses.find(isIPv4) ?? addresses[0];
}

/** Returns the annotations with which a Service requests an address. */
export function readRequest(service: unknown): AddressRequest {
  return selectRequest(getValue(service, "metadata", "annotations"));
}

function selectRequest(annotations: unknown): AddressRequest {
  const entries = Object.entries(annotations ?? {}).filter(([key]) => addressKey.test(key));
  return Object.fromEntries(entries.map(([key, value]) => [key, String(value)]));
}

/** Returns the assignment in a Service's status, or undefined if the Service has no address. */
function readAssignment(service: unknown): Assignment | undefined {
  const address = selectIngressAddress(service);
  return address === undefined ? undefined : { address, request: readRequest(service) };
}

/** Returns the assignment that `recordAssignment` has stored in a Service. */
export function readRecordedAssignment(service: unknown): Assignment | undefined {
  const record = tryParseJson(getString(service, "metadata", "annotations", recordKey) ?? "");
  const address = getString(record, "address");
  const request = selectRequest(getValue(record, "request"));
  return address === undefined ? undefined : { address, request };
}

/** Returns the recorded assignment of a Service, unless its status has an address that no update has recorded yet. */
export function readLastAssignment(service: unknown): Assignment | undefined {
  const [current, recorded] = [readAssignment(service), readRecordedAssignment(service)];
  return current === undefined || current.address === recorded?.address ? recorded : current;
}

/** Returns the API path of a Service. */
export function getServicePath(service: unknown): string {
  const [name, namespace] = ["name", "namespace"].map((key) => getString(service, "metadata", key));
  return getObjectPath("Service", name, namespace);
}

/** Stores an assignment in a Service. Each call changes the Service, so its load balancer repeats a refusal. */
export function recordAssignment(
  cluster: Cluster,
  service: unknown,
  assignment?: Assignment,
): Promise<void> {
  return writeRecord(cluster, service, JSON.stringify({ ...assignment, time: new Date() }));
}

/** Removes the recorded assignment from a Service that gives up its load balancer. */
export function removeAssignment(cluster: Cluster, service: unknown): Promise<void> {
  return writeRecord(cluster, service, null);
}

async function writeRecord(
  cluster: Cluster,
  service: unknown,
  record: string | null,
): Promise<void> {
  const patch = { metadata: { annotations: { [recordKey]: record } } };
  const path = `${getServicePath(service)}?fieldManager=opennebula-kubernetes`;
  const failure = await cluster
    .request("PATCH", path, patch, "application/merge-patch+json")
    .then(
      (response) => (response.status === 200 ? undefined : describeFailure(response)),
      getErrorMessage,
    );
  if (failure === undefined) return;
  void pulumi.log.warn(
    `expose: failed to set the annotation ${recordKey} of Service ${getString(service, "metadata", "name") ?? ""}: ${failure}. Without it, \`up\` may miss a move to another address. Allow that annotation, and run \`up\` again.`,
  );
}

/** Records a Service's assignment before an update changes the request. `deployed` is the Service in Pulumi's state. */
export async function recordLastAssignment(cluster: Cluster, deployed: unknown): Promise<void> {
  const { object: live } = await cluster.get(getServicePath(deployed));
  const assignment = readLastAssignment(live) ?? readAssignment(deployed);
  if (live === undefined || assignment?.address === readRecordedAssignment(live)?.address) return;
  await recordAssignment(cluster, live, assignment);
}

function listsAddress(value: string | undefined, address: string): boolean {
  return value?.split(/[\s,]+/).includes(address) === true;
}

/** Returns true if an address was requested by its value, which suggests that the load balancer reads the annotation. */
function isRequested({ address, request }: Assignment): boolean {
  return Object.values(request).some((value) => listsAddress(value, address));
}

/** Returns the annotation that requests IP addresses, if the assigned address is none of them. */
export function findIgnoredKey(assignment: Assignment): string | undefined {
  if (isRequested(assignment) || isIP(assignment.address) === 0) return undefined;
  return Object.entries(assignment.request).find(([, value]) => isIPv4(value))?.[0];
}

/** Returns true if a request asks for something new, through an annotation that the load balancer hasn't ignored before. */
export function asksForMove(request: AddressRequest, previous: Assignment): boolean {
  return Object.entries(request).some(
    ([key, value]) =>
      value !== previous.request[key] &&
      !listsAddress(value, previous.address) &&
      key !== findIgnoredKey(previous),
  );
}

/** Lists the edits of the annotations that bring back a previous address. */
export function listRollbackEdits(request: AddressRequest, previous: Assignment): string[] {
  const { address } = previous;
  return Object.keys({ ...previous.request, ...request }).flatMap((key) => {
    const old = previous.request[key];
    // Removing the annotation would get any free address, instead of the one that DNS and the hosts know.
    const mustPin = /(ips|ipv4)$/i.test(key) && isIP(address) !== 0 && !listsAddress(old, address);
    const value = mustPin ? address : old;
    if (value === request[key]) return [];
    return value === undefined ? `remove "${key}"` : `set "${key}" to "${value}"`;
  });
}
