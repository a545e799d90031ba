import { addressesOf } from "../../kubernetes/frontEndLabels";
import { nameOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectsAt, textAt } from "../../util/json";
import type { Subject } from "../context";
import { ok, warning, type Finding } from "../result";

/** Checks whether the cluster has the load balancer that the stack needs. */
export async function balancerFindings({ api, stack }: Subject): Promise<Finding[]> {
  const wanted = objectsOf(stack, "Service").filter(isBalanced);
  if (wanted.length === 0) return [ok("isn't needed: no Service has the type LoadBalancer.")];
  const mixed = wanted.filter(hasBothProtocols).map(nameOf).join(", ");
  const services = api.list("v1", "Service").then(
    (all) => addressFinding(all.filter(isBalanced)),
    () => warning("this user may not list all Services, so only `up` shows whether there is one."),
  );
  const hint = `has to accept UDP and TCP in one Service (${mixed}); if it doesn't, set expose.layout: split.`;
  return [...(mixed === "" ? [] : [ok(hint)]), await services];
}

function addressFinding(services: readonly JsonObject[]): Finding {
  const count = services.filter((service) => addressesOf(service).length > 0).length;
  if (count > 0) return ok(`${count} of ${services.length} Services have an address from it.`);
  return services.length === 0
    ? warning(
        "no Service uses one yet, so only `up` shows whether there is one; docs/configuration/networking.md lists them.",
      )
    : warning(
        `Services without an address: ${services.length}; kubectl describe svc says why, and docs/configuration/networking.md what to set.`,
      );
}

function isBalanced(service: JsonObject): boolean {
  return textAt(service, "spec", "type") === "LoadBalancer";
}

function hasBothProtocols(service: JsonObject): boolean {
  const protocols = objectsAt(service, "spec", "ports").map((port) => port["protocol"] ?? "TCP");
  return new Set(protocols).size > 1;
}
