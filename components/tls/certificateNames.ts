import { isIP } from "node:net";
import * as pulumi from "@pulumi/pulumi";
import { getHeadlessName, getPodDnsName, getServiceDnsName } from "../kubernetes";
import {
  type Addresses,
  listPublicHosts,
  isPublicName,
  type NetworkSettings,
  proxyAddress,
} from "../network";
import {
  auto,
  concatInputs,
  getIfKnown,
  isDeferred,
  isDnsName,
  type Problems,
} from "../validation";
import type { TlsSettings } from "./settings";

/** Subject alternative names of a certificate. */
export interface CertificateNames {
  readonly dnsNames: pulumi.Output<string[]>;
  readonly ipAddresses: pulumi.Output<string[]>;
}

/** Settings that determine the certificate, and which ports use TLS. */
export interface TlsNetworkSettings extends NetworkSettings {
  readonly tls?: TlsSettings;
}

/** Returns the DNS names and IP addresses to request a certificate for. */
export function getCertificateNames(
  settings: TlsNetworkSettings,
  addresses: Pick<Addresses, "hostname" | "clientAddress">,
): CertificateNames {
  const isPublic = settings.tls?.publicNames === true;
  const all = isPublic ? listPublicNames(settings) : listAllNames(settings, addresses);
  const filterNames = (predicate: (name: string) => boolean): pulumi.Output<string[]> =>
    all.apply((names) => [...new Set(names.filter((name) => name !== auto && predicate(name)))]);
  return {
    dnsNames: filterNames((name) => isDnsName(name.replace(/^\*\./, ""))),
    ipAddresses: filterNames((name) => isIP(name) !== 0),
  };
}

/** Checks that `tls.publicNames` leaves at least one name to request from a public CA. */
export function checkPublicNames(
  problems: Problems,
  { hostname, publicUrl, tls }: TlsNetworkSettings,
): void {
  if (tls?.issuer === undefined || !tls.publicNames) return;
  const isNamed = isDeferred(hostname) || (typeof hostname === "string" && isPublicName(hostname));
  if (isNamed || publicUrl !== undefined || getIfKnown(tls.names)?.length !== 0) return;
  const violation =
    'leaves no name for the certificate. Set `publicUrl`, a public `hostname`, or `tls.names`, such as ["one.example.net"].';
  problems.add("tls.publicNames", true, violation, "Conflict");
}

// Lists names for a public CA. Omits the load balancer's address, which a CA validates only for its owner.
function listPublicNames(settings: TlsNetworkSettings): pulumi.Output<string[]> {
  const { hostname, publicUrl, tls } = settings;
  return pulumi
    .output({ hosts: listPublicHosts(publicUrl), hostname, names: tls?.names ?? [] })
    .apply(({ hosts, hostname = auto, names }) => [
      ...hosts,
      ...[hostname].filter(isPublicName),
      ...names,
    ]);
}

// Lists every known name and address that a client may connect to.
function listAllNames(
  settings: TlsNetworkSettings,
  addresses: Pick<Addresses, "hostname" | "clientAddress">,
): pulumi.Output<string[]> {
  const { expose, publicUrl, tls, tproxy } = settings;
  const first = [...listPublicHosts(publicUrl), addresses.hostname, addresses.clientAddress];
  const last = [
    ...listClusterNames(settings),
    "localhost",
    "127.0.0.1",
    // VMs connect to this address of the hypervisors' transparent proxy.
    ...(tproxy.enabled ? [proxyAddress] : []),
  ];
  return pulumi.output(concatInputs(first, tls?.names ?? [], expose.externalIPs, last));
}

// Includes the short names that the cluster's DNS search path completes.
function listClusterNames(settings: NetworkSettings): pulumi.Input<string>[] {
  const { name, namespace, replicas } = settings;
  const fqdn = getServiceDnsName(settings);
  return [
    fqdn,
    name,
    pulumi.interpolate`${name}.${namespace}`,
    pulumi.interpolate`${name}.${namespace}.svc`,
    replicas > 1
      ? getServiceDnsName({ ...settings, name: `*.${getHeadlessName(name)}` })
      : getPodDnsName(settings),
  ];
}
