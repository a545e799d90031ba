import type { Api } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectsAt, textAt } from "../../util/json";
import { classOf, conditionOf, type Subject } from "../context";
import { ok, fails, warning, type Finding } from "../result";

const gateways = "gateway.networking.k8s.io/v1";
const ingressClass = ["networking.k8s.io/v1", "IngressClass"] as const;

/** Checks the ingress class or the Gateway through which Sunstone is published. */
export function edgeFindings({ api, stack }: Subject): Promise<Finding[]> {
  return Promise.all([
    ...objectsOf(stack, "Ingress").map((ingress) => ingressFinding(api, ingress)),
    ...objectsOf(stack, "HTTPRoute").flatMap((route) =>
      objectsAt(route, "spec", "parentRefs").map((parent) => gatewayFinding(api, route, parent)),
    ),
  ]);
}

async function ingressFinding(api: Api, ingress: JsonObject): Promise<Finding> {
  const wanted = textAt(ingress, "spec", "ingressClassName");
  const { chosen, existing } = await classOf(api, ingressClass, wanted);
  if (chosen !== undefined) return ok(`the ingress class ${nameOf(chosen) ?? ""} exists.`);
  return wanted === undefined
    ? fails(
        `the cluster has no default ingress class (existing: ${existing}); set ingress.className, or install an ingress controller.`,
      )
    : fails(
        `there is no ingress class ${wanted} (existing: ${existing}); install its controller, or correct ingress.className.`,
      );
}

async function gatewayFinding(api: Api, route: JsonObject, parent: JsonObject): Promise<Finding> {
  if ((await api.resource(gateways, "Gateway")) === undefined) {
    return fails(`the cluster has no Gateway of ${gateways}; install the Gateway API.`);
  }
  const name = textAt(parent, "name") ?? "";
  const namespace = textAt(parent, "namespace") ?? namespaceOf(route);
  const gateway = `Gateway ${name} in namespace ${namespace ?? ""}`;
  const found = await api.find({ apiVersion: gateways, kind: "Gateway", name, namespace });
  if (found === undefined) {
    return fails(`there is no ${gateway}; create it, or correct gateway.name and namespace.`);
  }
  const section = textAt(parent, "sectionName");
  const listeners = objectsAt(found, "spec", "listeners").map((one) => textAt(one, "name"));
  if (section !== undefined && !listeners.includes(section)) {
    return fails(
      `${gateway} has no listener ${section} (existing: ${listeners.join(", ") || "none"}); correct gateway.sectionName.`,
    );
  }
  const { isTrue, message } = conditionOf(found, "Programmed");
  return isTrue
    ? ok(`${gateway} is ready.`)
    : warning(`${gateway} isn't ready yet${message}; see the log of its controller.`);
}
