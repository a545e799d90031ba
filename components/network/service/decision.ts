// Decides from one observation of a Service whether the wait for its load balancer ends.
import { type AddressRequest, asksForMove, type Assignment } from "./assignment";

/** Seconds in which a load balancer reacts to a change of the Service. */
const reactionSeconds = 3;

/** Seconds for a refusal to end, because the same update may free the address or extend the pool. */
export const graceSeconds = 30;

/** A Service during the wait. All durations are in seconds. */
export interface Observation {
  readonly address: string | undefined;
  readonly request: AddressRequest;
  readonly previous: Assignment | undefined;
  readonly hasRefusal: boolean;
  /** How long a refusal has lasted that the load balancer won't overcome. */
  readonly refusedFor: number;
  readonly hasReadyPod: boolean;
  readonly waited: number;
  /** Time since Pulumi last changed the Service. Clock skew can distort it, unlike `waited`. */
  readonly sinceChange: number;
  readonly timeout: number;
}

/** "unmoved" and "withdrawn" end the wait with the previous address. */
export type Decision = "wait" | "accept" | "unmoved" | "withdrawn" | "fail";

/** Returns true if a Service has an address that the load balancer isn't about to change. */
export function isAssigned({
  address,
  request,
  previous,
}: Pick<Observation, "address" | "request" | "previous">): boolean {
  if (address === undefined) return false;
  return address !== previous?.address || !asksForMove(request, previous);
}

export function decide(observation: Observation): Decision {
  const { address, request, previous, hasRefusal, waited, sinceChange } = observation;
  const age = Math.max(waited, sinceChange);
  if (isAssigned(observation)) {
    // Other changes can cost the address too, such as a port that is taken on a shared address.
    return address === previous?.address && age < reactionSeconds ? "wait" : "accept";
  }
  if (observation.refusedFor >= graceSeconds) return "fail";
  // Some load balancers withdraw the address while no pod is ready, and this update may be what repairs the pod.
  const isWithdrawn =
    previous !== undefined && !asksForMove(request, previous) && !observation.hasReadyPod;
  if (isWithdrawn && !hasRefusal && waited >= reactionSeconds && age >= graceSeconds) {
    return "withdrawn";
  }
  if (age < observation.timeout || waited < graceSeconds) return "wait";
  return address === undefined || hasRefusal ? "fail" : "unmoved";
}
