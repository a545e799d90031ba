// Reasons why hosts may fail to reach an address that a load balancer has assigned without an error.
import * as pulumi from "@pulumi/pulumi";
import type { Cluster } from "../../kubernetes";
import { getValue } from "../../util";
import { type Assignment, findIgnoredKey } from "./assignment";

const exclusionLabel = "node.kubernetes.io/exclude-from-external-load-balancers";

/** Warns if a Service's new address isn't the requested one, or if no node may receive its traffic. */
export async function warnAboutAssignment(
  cluster: Cluster,
  service: string,
  assignment: Assignment,
): Promise<void> {
  const { address, request } = assignment;
  const key = findIgnoredKey(assignment);
  if (key !== undefined) {
    const hint = key.startsWith("metallb.io/")
      ? " Before 0.14.9, MetalLB needs the prefix metallb.universe.tf/."
      : "";
    void pulumi.log.warn(
      `expose.annotations: Service ${service} has the address ${address}, although "${key}" requests ${request[key] ?? ""}. Check that your load balancer supports that annotation.${hint}`,
    );
  }
  // A user who may not list nodes gets no warning.
  const nodes = (await cluster.list("Node")) ?? [];
  const isExcluded = (node: unknown) =>
    getValue(node, "metadata", "labels", exclusionLabel) !== undefined;
  if (nodes.length > 0 && nodes.every(isExcluded)) {
    void pulumi.log.warn(
      `expose: ${address} may be unreachable, because every node has the label ${exclusionLabel}. Remove the label from a node, or run MetalLB's speakers with --ignore-exclude-lb.`,
    );
  }
}
