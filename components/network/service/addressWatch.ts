// Waits for a load balancer in place of Pulumi's provider, which takes the previous address for the answer to a new
// request, and can't end its wait after a refusal.
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { type Cluster, getObjectPath } from "../../kubernetes";
import { CodedError, getArray, getString, getValue, poll, shell } from "../../util";
import {
  type AddressRequest,
  asksForMove,
  type Assignment,
  getServicePath,
  isRequested,
  listRollbackEdits,
  readLastAssignment,
  readRecordedAssignment,
  readRequest,
  recordAssignment,
  selectIngressAddress,
} from "./assignment";
import { warnAboutAssignment } from "./assignmentWarnings";
import { ServiceType } from "./expose";
import { findRefusal, readChangeTime, type Refusal } from "./refusal";

/** Timeouts in seconds. */
const timeouts = {
  /** For an address after the Service has changed. This is also the provider's default. */
  assignment: 600,
  /** For a refusal to end, because the same update may free the address or extend the pool. */
  refusal: 30,
  /** For a move by a load balancer that may be ignoring the annotation. */
  move: 60,
  /** For a move by a load balancer that has fulfilled the previous request. */
  expectedMove: 300,
  /** For a load balancer to react to a change of the Service. */
  reaction: 3,
};

/** Determines the real address of one Service of type LoadBalancer. */
export class AddressWatch {
  private readonly name: string;
  private readonly namespace: string;
  private readonly request: AddressRequest;
  private readonly startTime: number;
  private readTime: number;
  private refusalTime: number | undefined;
  private hasReported = false;

  /** `declared` has the `metadata` with which Pulumi has applied the Service. */
  constructor(
    private readonly cluster: Cluster,
    private readonly declared: unknown,
    private readonly now: () => number = Date.now,
  ) {
    this.name = getString(declared, "metadata", "name") ?? "";
    this.namespace = getString(declared, "metadata", "namespace") ?? "";
    this.request = readRequest(declared);
    this.startTime = this.readTime = now();
  }

  /** Returns the address after the update that is being previewed, or undefined if that is up to the load balancer. */
  async predict(): Promise<string | undefined> {
    const { object: live } = await this.cluster.get(getServicePath(this.declared));
    if (getValue(live, "spec", "type") !== ServiceType.LoadBalancer) return undefined;
    const address = selectIngressAddress(live);
    const previous = readLastAssignment(live);
    if (this.isMovePending(address, previous)) return undefined;
    if (address !== undefined) return address;
    const isReverted = !isDeepStrictEqual(this.request, readRequest(live));
    return isReverted || !(await this.hasReadyPod(live)) ? previous?.address : undefined;
  }

  /** Waits until the Service has its address. Throws if the load balancer refuses it, or assigns none in time. */
  wait(): Promise<string> {
    return poll(250, () => this.check());
  }

  /** Reads the Service once. Returns undefined while `wait` must continue. */
  async check(): Promise<string | undefined> {
    const live = await this.readService();
    if (live === undefined) return undefined;
    const [address, previous] = [selectIngressAddress(live), readRecordedAssignment(live)];
    const isMoving = this.isMovePending(address, previous);
    if (address !== undefined && !isMoving) {
      // Other changes can cost the address too, such as a port that is taken on a shared address.
      const isStale = address === previous?.address && !this.hasHadTime(timeouts.reaction, live);
      return isStale ? undefined : this.accept(address, previous);
    }
    await this.reportWait(previous);

    const refusal = await findRefusal(this.cluster, live);
    if (this.isFinal(refusal, previous)) throw this.createError(address, previous, refusal);
    if (previous !== undefined && refusal === undefined) {
      if (address !== undefined) return this.checkUnmoved(previous);
      if (!isMoving && (await this.isWithdrawn(live))) return this.acceptWithdrawn(previous);
    }
    const isOverdue = this.hasPassed(this.timeout, readChangeTime(live));
    if (isOverdue && this.hasPassed(timeouts.refusal)) {
      throw this.createError(address, previous, refusal);
    }
    return undefined;
  }

  private async readService(): Promise<unknown> {
    const { object } = await this.cluster.get(getServicePath(this.declared));
    if (object !== undefined) this.readTime = this.now();
    if (!this.hasPassed(timeouts.refusal, this.readTime)) return object;
    throw new CodedError(
      "LoadBalancerAddressMissing",
      `expose: failed to read the address of Service ${this.name} for ${timeouts.refusal} s. Check the Service with \`${this.describeCommand}\`, and run \`up --refresh\`.`,
    );
  }

  private get describeCommand(): string {
    return shell`kubectl -n ${this.namespace} describe service ${this.name}`;
  }

  private get timeout(): number {
    const path = ["metadata", "annotations", "pulumi.com/timeoutSeconds"];
    return Number(getString(this.declared, ...path)) || timeouts.assignment;
  }

  private hasPassed(seconds: number, since = this.startTime): boolean {
    return this.now() - since >= seconds * 1000;
  }

  /** Returns true if the Service's last change is this old. The wait's own duration limits the effect of clock skew. */
  private hasHadTime(seconds: number, live: unknown): boolean {
    return this.hasPassed(seconds) || this.hasPassed(seconds, readChangeTime(live));
  }

  private isMovePending(address: string | undefined, previous: Assignment | undefined): boolean {
    if (previous === undefined || !asksForMove(this.request, previous)) return false;
    return address === undefined || address === previous.address;
  }

  // A cloud may take several attempts to create a load balancer, and no running front-end depends on that one yet.
  private isFinal(refusal: Refusal | undefined, previous: Assignment | undefined): boolean {
    const counts = refusal !== undefined && (refusal.isDefinite || previous !== undefined);
    this.refusalTime = counts ? (this.refusalTime ?? this.now()) : undefined;
    return counts && this.hasPassed(timeouts.refusal, this.refusalTime);
  }

  private async accept(address: string, previous: Assignment | undefined): Promise<string> {
    const assignment = { address, request: this.request };
    if (!isDeepStrictEqual(assignment, previous)) {
      await recordAssignment(this.cluster, this.declared, assignment);
    }
    if (address !== previous?.address) {
      await warnAboutAssignment(this.cluster, this.name, assignment);
    }
    return address;
  }

  private async reportWait(previous: Assignment | undefined): Promise<void> {
    if (this.hasReported || !this.hasPassed(1)) return;
    this.hasReported = true;
    const status = `Waiting for the load balancer's address of Service ${this.name}`;
    void pulumi.log.info(status, undefined, undefined, true);
    // The event of an earlier refusal expires after an hour.
    await recordAssignment(this.cluster, this.declared, previous);
  }

  private async checkUnmoved(previous: Assignment): Promise<string | undefined> {
    const seconds = isRequested(previous) ? timeouts.expectedMove : timeouts.move;
    if (!this.hasPassed(seconds)) return undefined;
    void pulumi.log.warn(
      `expose.annotations: Service ${this.name} still has the address ${previous.address} after ${seconds} s, so the update uses that address. Check that your load balancer supports ${Object.keys(this.request).join(" and ")}. If the address changes later, run \`up\` again.`,
    );
    return this.accept(previous.address, previous);
  }

  // Some load balancers withdraw the address while no pod is ready, and this update may be what repairs the pod.
  private async isWithdrawn(live: unknown): Promise<boolean> {
    const isSettled =
      this.hasPassed(timeouts.reaction) && this.hasPassed(timeouts.move, readChangeTime(live));
    return isSettled && !(await this.hasReadyPod(live));
  }

  private acceptWithdrawn({ address }: Assignment): string {
    void pulumi.log.warn(
      `expose: Service ${this.name} has no address and no ready pod, so the update assumes its last address, ${address}. Run \`up\` again to verify the address once the front-end is ready.`,
    );
    return address;
  }

  private async hasReadyPod(live: unknown): Promise<boolean> {
    const labels = Object.entries(getValue(live, "spec", "selector") ?? {});
    const labelSelector = labels.map((label) => label.join("=")).join();
    const query = new URLSearchParams({ labelSelector }).toString();
    const { object } = await this.cluster.get(
      `${getObjectPath("Pod", undefined, this.namespace)}?${query}`,
    );
    return getArray(object, "items")
      .flatMap((pod) => getArray(pod, "status", "conditions"))
      .some((entry) => getValue(entry, "type") === "Ready" && getValue(entry, "status") === "True");
  }

  private createError(address?: string, previous?: Assignment, refusal?: Refusal): CodedError {
    if (previous === undefined && refusal === undefined) {
      return createMissingAddressError(this.name);
    }
    const loss = previous
      ? `has lost its address ${previous.address}, so hosts and clients can't reach the front-end`
      : "has no address";
    const state =
      address === undefined ? loss : `can't move from ${address} to the requested address`;
    const reason = refusal
      ? `The load balancer reports: ${refusal.message.replace(/\.$/, "")}`
      : `Look for the reason with \`${this.describeCommand}\``;
    const edits = previous ? listRollbackEdits(this.request, previous) : [];
    const remedy =
      edits.length > 0
        ? `To roll back, ${edits.join(" and ")} in \`expose.annotations\``
        : "Correct `expose` or the load balancer's configuration";
    return new CodedError(
      refusal ? "LoadBalancerAddressRefused" : "LoadBalancerAddressMissing",
      `expose: Service ${this.name} ${state}. ${reason}. ${remedy}, and run \`up\` again.`,
    );
  }
}

/** Returns the error for a Service to which no load balancer has responded. */
export function createMissingAddressError(service: string): CodedError {
  return new CodedError(
    "LoadBalancerAddressMissing",
    `expose.type: "LoadBalancer" requires a load balancer, but none assigned an address to Service ${service}. Install one (MetalLB, kube-vip or your cloud provider's), or use "NodePort" and set \`hostname\` and \`monitorAddress\`.`,
  );
}
