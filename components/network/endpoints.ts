import * as pulumi from "@pulumi/pulumi";
import { type Endpoints, sunstonePath } from "../daemons";
import { inUrl } from "./addresses";
import { externalPorts } from "./service/externalPorts";
import type { NetworkSettings } from "./settings";

/** Builds the `endpoints` output, with each endpoint in the format that its clients expect. */
export function endpointsOf(
  settings: NetworkSettings,
  address: pulumi.Output<string>,
): pulumi.Output<Endpoints> {
  const ports = externalPorts(settings);
  return pulumi.all([address, settings.publicUrl]).apply(([host, publicUrl]) => {
    const endpoints: Partial<Endpoints> = {};
    for (const { endpoint, isSecure, number } of ports) {
      if (endpoint !== undefined) {
        const scheme = isSecure ? "https" : "http";
        const hostPort = `${inUrl(host)}:${number}`;
        endpoints[endpoint.key] = endpoint.address?.(hostPort, scheme) ?? `${scheme}://${hostPort}`;
      }
    }
    const { xmlrpc = "", ssh = "", ...others } = endpoints;
    if (others.fireedge !== undefined && publicUrl !== undefined) {
      others.fireedge = new URL(sunstonePath, publicUrl).href;
    }
    return { xmlrpc, ...others, ssh };
  });
}
