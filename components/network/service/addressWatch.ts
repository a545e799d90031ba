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
  listRollbackEdits,
  readLastAssignment,
  readRecordedAssignment,
  readRequest,
  recordAssignment,
  selectIngressAddress,
} from "./assignment";
import { warnAboutAssignment } from "./assignmentWarnings";
import { decide, graceSeconds, isAssigned } from "./decision";
import { ServiceType } from "./expose";
import { findRefusal, readChangeTime, type Refusal } from "./refusal";

/** Seconds for an address after the Service has changed. This is also the provider's default. */
const defaultTimeout = 600;

/** Determines the real address of one Service of type LoadBalancer. */
export class AddressWatch {
  private readonly name: string;
  private readonly namespace: string;
  private readonly request: AddressRequest;
  private readonly startTime: number;
  private readTime: number;
  private refusalTime: number | undefined;
  private status: string | undefined;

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
    if (isAssigned({ address, request: this.request, previous })) return address;
    if (previous === undefined || asksForMove(this.request, previous)) return undefined;
    const isReverted = !isDeepStrictEqual(this.request, readRequest(live));
    return isReverted || !(await this.hasReadyPod(live)) ? previous.address : undefined;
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
    const state = { address, previous, request: this.request };
    const isPending = !isAssigned(state);
    const refusal = isPending ? await findRefusal(this.cluster, live) : undefined;
    this.refusalTime = refusal?.isDefinite ? (this.refusalTime ?? this.now()) : undefined;
    const decision = decide({
      ...state,
      hasRefusal: refusal !== undefined,
      refusedFor: this.countSeconds(this.refusalTime ?? this.now()),
      hasReadyPod: isPending && previous !== undefined && (await this.hasReadyPod(live)),
      waited: this.countSeconds(this.startTime),
      sinceChange: this.countSeconds(readChangeTime(live)),
      timeout: this.timeout,
    });
    if (decision === "fail") throw this.createError(address, previous, refusal);
    if (decision === "wait") {
      if (isPending) await this.reportWait(previous, refusal);
      return undefined;
    }
    if (address === undefined) return previous && this.acceptWithdrawn(previous);
    if (decision === "unmoved") {
      void pulumi.log.warn(
        `expose.annotations: Service ${this.name} still has the address ${address} after ${this.timeout} s, so the update uses that address. Check that your load balancer supports ${Object.keys(this.request).join(" and ")}. If the address changes later, run \`up\` again.`,
      );
    }
    return this.accept(address, previous, decision === "accept");
  }

  private async readService(): Promise<unknown> {
    const { object } = await this.cluster.get(getServicePath(this.declared));
    if (object !== undefined) this.readTime = this.now();
    if (this.countSeconds(this.readTime) < graceSeconds) return object;
    throw new CodedError(
      "LoadBalancerAddressMissing",
      `expose: failed to read the address of Service ${this.name} for ${graceSeconds} s. Check the Service with \`${this.describeCommand}\`, and run \`up --refresh\`.`,
    );
  }

  private get describeCommand(): string {
    return shell`kubectl -n ${this.namespace} describe service ${this.name}`;
  }

  private get timeout(): number {
    const path = ["metadata", "annotations", "pulumi.com/timeoutSeconds"];
    return Number(getString(this.declared, ...path)) || defaultTimeout;
  }

  private countSeconds(since: number): number {
    return (this.now() - since) / 1000;
  }

  private async accept(
    address: string,
    previous: Assignment | undefined,
    warns: boolean,
  ): Promise<string> {
    const assignment = { address, request: this.request };
    if (isDeepStrictEqual(assignment, previous)) return address;
    await recordAssignment(this.cluster, this.declared, assignment);
    if (warns) await warnAboutAssignment(this.cluster, this.name, assignment);
    return address;
  }

  private async reportWait(previous?: Assignment, refusal?: Refusal): Promise<void> {
    const status = `Waiting for the load balancer's address of Service ${this.name}${refusal ? `: ${refusal.message}` : ""}`;
    if (status === this.status || this.countSeconds(this.startTime) < 1) return;
    // The event of an earlier refusal expires after an hour.
    if (this.status === undefined) await recordAssignment(this.cluster, this.declared, previous);
    this.status = status;
    void pulumi.log.info(status, undefined, undefined, refusal === undefined);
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
    `expose.type: "LoadBalancer" requires a load balancer, but none assigned an address to Service ${service}. Install one (MetalLB, kube-vip or your cloud provider's) and give it addresses, or use "NodePort" and set \`hostname\` and \`monitorAddress\`.`,
  );
}
