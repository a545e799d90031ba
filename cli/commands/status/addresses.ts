import { addressesOf } from "../../lib/kubernetes/frontEndLabels";
import { nameOf } from "../../lib/kubernetes/objectMeta";
import { type JsonObject, objectAt, objectsAt, textAt, textsAt } from "../../lib/util/json";

/** Addresses and ports of a Service. */
export interface ServiceStatus {
  readonly name: string;
  readonly type: string;
  /** External addresses, or the cluster IP of a ClusterIP Service without external addresses. */
  readonly addresses: readonly string[];
  /** Ports such as "oned 2633/TCP". A NodePort Service lists its node ports. */
  readonly ports: readonly string[];
}

/** Returns the status of a Service, or undefined for a headless Service. */
export function serviceStatus(service: JsonObject): ServiceStatus | undefined {
  const spec = objectAt(service, "spec");
  const clusterIp = textAt(spec, "clusterIP") ?? "None";
  if (clusterIp === "None") return undefined;
  const type = textAt(spec, "type") ?? "ClusterIP";
  const external = [...addressesOf(service), ...textsAt(spec, "externalIPs")];
  const ports = objectsAt(spec, "ports").map((port) => {
    const number = Number(port[type === "NodePort" ? "nodePort" : "port"]);
    return `${textAt(port, "name") ?? ""} ${number}/${textAt(port, "protocol") ?? "TCP"}`;
  });
  return {
    name: nameOf(service) ?? "",
    type,
    addresses: type === "ClusterIP" && external.length === 0 ? [clusterIp] : external,
    ports: ports.map((port) => port.trim()),
  };
}
