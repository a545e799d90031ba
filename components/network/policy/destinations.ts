import * as pulumi from "@pulumi/pulumi";

/** Destination that the front-end's pods may connect to. */
export interface Destination {
  /** Address range in CIDR form, such as "203.0.113.0/24"; "0.0.0.0/0" is everywhere. */
  range: pulumi.Input<string>;
  /** TCP ports that the pods may connect to there. Default: every port, by TCP and UDP. */
  ports?: number[];
}

/** A server that the front-end's settings name. */
export interface Server {
  /** DNS name or IP address. */
  readonly host: string;
  readonly port: number;
  /** Default: TCP. */
  readonly protocol?: "TCP" | "UDP";
}

/** The server that a URL leads to. */
export function serverOf(url: string): Server {
  const { hostname, port, protocol } = new URL(url);
  const usual = protocol === "https:" ? 443 : 80;
  return { host: hostname.replace(/^\[|\]$/g, ""), port: port === "" ? usual : Number(port) };
}

/** The same for a URL that may come late. */
export function serverAt(url: pulumi.Input<string>): pulumi.Output<Server> {
  return pulumi.output(url).apply(serverOf);
}

type Values = Readonly<Record<string, pulumi.Input<string> | undefined>>;

/** A store of backups outside the cluster, as the front-end's pods need it. docker/caretaker/restic/store.rb opens it. */
export interface Store {
  /** Where it is, as restic writes it. Nothing in it is secret. */
  readonly location: pulumi.Output<string>;
  /** Servers that the pods connect to. */
  readonly servers: readonly pulumi.Input<Server>[];
  /** Variables of the pods. None is secret. */
  readonly variables?: Values;
  /** Files of a Secret. */
  readonly secrets: Values;
}
