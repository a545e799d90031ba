import * as pulumi from "@pulumi/pulumi";

/** An external server that an input refers to, and that the pods therefore need egress to. */
export interface EgressServer {
  /** DNS name or IP address. */
  readonly host: string;
  readonly port: number;
  /** Transport protocol. Default: TCP. */
  readonly protocol?: "TCP" | "UDP";
}

/** Returns the host and port of an HTTP or HTTPS URL. */
export function parseServerUrl(url: string): EgressServer {
  const { hostname, port, protocol } = new URL(url);
  const defaultPort = protocol === "https:" ? 443 : 80;
  return { host: hostname.replace(/^\[|\]$/g, ""), port: port === "" ? defaultPort : Number(port) };
}

/** Returns the host and port of a URL that may be an Output. */
export function resolveServerUrl(url: pulumi.Input<string>): pulumi.Output<EgressServer> {
  return pulumi.output(url).apply(parseServerUrl);
}
