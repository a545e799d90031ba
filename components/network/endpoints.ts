import * as pulumi from "@pulumi/pulumi";
import { type Endpoints, sunstonePath } from "../daemons";
import { inUrl } from "./addresses";
import { externalPorts } from "./service/externalPorts";
import type { NetworkSettings } from "./settings";

/** Writes each endpoint as its clients take it. */
export function endpointsOf(
  settings: NetworkSettings,
  address: pulumi.Output<string>,
): pulumi.Output<Endpoints> {
  const ports = externalPorts(settings);
  return pulumi.all([address, settings.publicUrl]).apply(([plain, publicUrl]) => {
    const known: Partial<Endpoints> = {};
    for (const { endpoint, isSecure, number } of ports) {
      if (endpoint !== undefined) {
        const scheme = isSecure ? "https" : "http";
        const at = `${inUrl(plain)}:${number}`;
        known[endpoint.key] = endpoint.address?.(at, scheme) ?? `${scheme}://${at}`;
      }
    }
    const { xmlrpc = "", ssh = "", ...others } = known;
    if (others.fireedge !== undefined && publicUrl !== undefined) {
      others.fireedge = new URL(sunstonePath, publicUrl).href;
    }
    return { xmlrpc, ...others, ssh };
  });
}
