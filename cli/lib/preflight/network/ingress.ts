import type { KubeApi } from "../../kubernetes/client";
import type { GatewayReference, HttpRoute, Ingress } from "../../kubernetes/kinds";
import { getName, getNamespace } from "../../kubernetes/objects";
import { listDesiredObjects } from "../../pulumi/desiredState";
import { listKnownItems } from "../../util/serialized";
import {
  fail,
  findClass,
  pass,
  type PreflightContext,
  type PreflightFinding,
  readCondition,
  warn,
} from "../check";

const gatewayApi = "gateway.networking.k8s.io/v1";

/** Checks the IngressClass or Gateway that publishes Sunstone. */
export function checkIngress({ api, stack }: PreflightContext): Promise<PreflightFinding[]> {
  return Promise.all([
    ...listDesiredObjects(stack, "Ingress").map((ingress) => checkIngressClass(api, ingress)),
    ...listDesiredObjects(stack, "HTTPRoute").flatMap((route) =>
      listKnownItems(route.spec?.parentRefs).map((parent) => checkGateway(api, route, parent)),
    ),
  ]);
}

async function checkIngressClass(api: KubeApi, ingress: Ingress): Promise<PreflightFinding> {
  const className = ingress.spec?.ingressClassName || undefined;
  const { chosen, existing } = await findClass(api, "IngressClass", className);
  if (chosen !== undefined) return pass(`IngressClass ${getName(chosen) ?? ""} exists.`);
  return fail(
    className === undefined
      ? `The cluster has no default IngressClass (available: ${existing}). Set ingress.className, or install an ingress controller.`
      : `IngressClass ${className} was not found (available: ${existing}). Install its controller, or correct ingress.className.`,
  );
}

async function checkGateway(
  api: KubeApi,
  route: HttpRoute,
  parent: GatewayReference,
): Promise<PreflightFinding> {
  if ((await api.resource(gatewayApi, "Gateway")) === undefined) {
    return fail(`The cluster doesn't serve Gateway (${gatewayApi}). Install the Gateway API.`);
  }
  const { name } = parent;
  const namespace = parent.namespace || getNamespace(route);
  const gateway = `Gateway ${name} in namespace ${namespace ?? ""}`;
  const found = await api.find({ apiVersion: gatewayApi, kind: "Gateway", name, namespace });
  if (found === undefined) {
    return fail(`${gateway} was not found. Create it, or correct gateway.name and namespace.`);
  }
  const section = parent.sectionName;
  const listeners = (found.spec?.listeners ?? []).map((item) => item.name);
  if (section && !listeners.includes(section)) {
    return fail(
      `${gateway} has no listener ${section} (available: ${listeners.join(", ") || "none"}). Correct gateway.sectionName.`,
    );
  }
  const { isTrue, message } = readCondition(found, "Programmed");
  return isTrue
    ? pass(`${gateway} is ready.`)
    : warn(`${gateway} isn't ready yet${message}. Check its controller's log.`);
}
