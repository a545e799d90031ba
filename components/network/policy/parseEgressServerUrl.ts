import * as pulumi from "@pulumi/pulumi";

/** An egress destination that the front-end's pods may connect to. */
export interface Destination {
  /** CIDR range, such as "203.0.113.0/24". "0.0.0.0/0" allows all IPv4 addresses. */
  range: pulumi.Input<string>;
  /** Allowed TCP ports in the range. Default: all TCP and UDP ports. */
  ports?: pulumi.Input<number[]>;
}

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

type Values = Readonly<Record<string, pulumi.Input<string> | undefined>>;

/** Connection details of a restic backup repository outside the cluster, such as an S3 bucket or an SFTP server. */
export interface RemoteStore {
  /** Repository location in restic's format. Contains no secrets. */
  readonly location: pulumi.Output<string>;
  /** Servers that the pods connect to. */
  readonly servers: readonly pulumi.Input<EgressServer>[];
  /** Environment variables of the pods. Contains no secrets. */
  readonly variables?: Values;
  /** Secret values, by file name. */
  readonly secrets: Values;
}
