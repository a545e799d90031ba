import { addressesOf } from "../../kubernetes/frontEndLabels";
import { nameOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectsAt, textAt } from "../../util/json";
import type { Subject } from "../context";
import { ok, warning, type Finding } from "../result";

/** Checks that the cluster has a load balancer, if the stack needs one. */
export async function balancerFindings({ api, stack }: Subject): Promise<Finding[]> {
  const desired = objectsOf(stack, "Service").filter(isLoadBalancer);
  if (desired.length === 0) return [ok("Not needed: no Service has type LoadBalancer.")];
  const mixed = desired.filter(hasBothProtocols).map(nameOf).join(", ");
  const services = api.list("v1", "Service").then(
    (all) => checkAddresses(all.filter(isLoadBalancer)),
    () => warning("You may not list all Services, so only `up` can test the load balancer."),
  );
  const hint = `Must support UDP and TCP in one Service (${mixed}). If it doesn't, set expose.layout: split.`;
  return [...(mixed === "" ? [] : [ok(hint)]), await services];
}

function checkAddresses(services: readonly JsonObject[]): Finding {
  const count = services.filter((service) => addressesOf(service).length > 0).length;
  if (count > 0) return ok(`${count} of ${services.length} LoadBalancer Services have an address.`);
  return warning(
    services.length === 0
      ? "No Service uses a load balancer yet, so only `up` can show whether one exists. See docs/configuration/networking.md for the options."
      : `LoadBalancer Services without an address: ${services.length}. Run kubectl describe svc for the reason, and see docs/configuration/networking.md for the settings.`,
  );
}

export function isLoadBalancer(service: JsonObject): boolean {
  return textAt(service, "spec", "type") === "LoadBalancer";
}

function hasBothProtocols(service: JsonObject): boolean {
  const protocols = objectsAt(service, "spec", "ports").map((port) => port["protocol"] ?? "TCP");
  return new Set(protocols).size > 1;
}
