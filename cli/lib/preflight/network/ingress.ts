import type { Api } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectsAt, textAt } from "../../util/json";
import { classOf, conditionOf, type Subject } from "../context";
import { ok, fails, warning, type Finding } from "../result";

const gatewayApi = "gateway.networking.k8s.io/v1";
const ingressClass = ["networking.k8s.io/v1", "IngressClass"] as const;

/** Checks the IngressClass or Gateway that publishes Sunstone. */
export function edgeFindings({ api, stack }: Subject): Promise<Finding[]> {
  return Promise.all([
    ...objectsOf(stack, "Ingress").map((ingress) => checkIngressClass(api, ingress)),
    ...objectsOf(stack, "HTTPRoute").flatMap((route) =>
      objectsAt(route, "spec", "parentRefs").map((parent) => checkGateway(api, route, parent)),
    ),
  ]);
}

async function checkIngressClass(api: Api, ingress: JsonObject): Promise<Finding> {
  const className = textAt(ingress, "spec", "ingressClassName");
  const { chosen, existing } = await classOf(api, ingressClass, className);
  if (chosen !== undefined) return ok(`IngressClass ${nameOf(chosen) ?? ""} exists.`);
  return fails(
    className === undefined
      ? `The cluster has no default IngressClass (available: ${existing}). Set ingress.className, or install an ingress controller.`
      : `IngressClass ${className} was not found (available: ${existing}). Install its controller, or correct ingress.className.`,
  );
}

async function checkGateway(api: Api, route: JsonObject, parent: JsonObject): Promise<Finding> {
  if ((await api.resource(gatewayApi, "Gateway")) === undefined) {
    return fails(`The cluster doesn't serve Gateway (${gatewayApi}). Install the Gateway API.`);
  }
  const name = textAt(parent, "name") ?? "";
  const namespace = textAt(parent, "namespace") ?? namespaceOf(route);
  const gateway = `Gateway ${name} in namespace ${namespace ?? ""}`;
  const found = await api.find({ apiVersion: gatewayApi, kind: "Gateway", name, namespace });
  if (found === undefined) {
    return fails(`${gateway} was not found. Create it, or correct gateway.name and namespace.`);
  }
  const section = textAt(parent, "sectionName");
  const listeners = objectsAt(found, "spec", "listeners").map((item) => textAt(item, "name"));
  if (section !== undefined && !listeners.includes(section)) {
    return fails(
      `${gateway} has no listener ${section} (available: ${listeners.join(", ") || "none"}). Correct gateway.sectionName.`,
    );
  }
  const { isTrue, message } = conditionOf(found, "Programmed");
  return isTrue
    ? ok(`${gateway} is ready.`)
    : warning(`${gateway} isn't ready yet${message}. Check its controller's log.`);
}
