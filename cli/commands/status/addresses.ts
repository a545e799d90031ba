import { addressesOf } from "../../lib/kubernetes/frontEndLabels";
import { nameOf } from "../../lib/kubernetes/objectMeta";
import { type JsonObject, objectAt, objectsAt, textAt, textsAt } from "../../lib/util/json";

/** Addresses and ports of a Service. */
export interface ServiceStatus {
  readonly name: string;
  readonly type: string;
  /** External addresses; the cluster IP of a Service that has none by its type. */
  readonly addresses: readonly string[];
  /** Such as "oned 2633/TCP", with the node port for the type NodePort. */
  readonly ports: readonly string[];
}

/** The status of a Service; undefined for a headless one. */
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
