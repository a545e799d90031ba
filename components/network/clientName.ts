import * as pulumi from "@pulumi/pulumi";
import { auto, isDnsName, mapInput } from "../validation";
import { hasOwnAddress } from "./service/expose";
import type { NetworkSettings } from "./settings";
import { hasOwnProxy } from "./trustedProxy";

/**
 * Name by which clients find the front-end. A certificate with only public names doesn't cover the balancer's address.
 */
export function clientName(
  settings: NetworkSettings,
  address: pulumi.Output<string>,
): pulumi.Output<string> {
  const { hostname = auto, tls } = settings;
  const [site] = siteOf(settings);
  if (hasForeignNames(settings)) {
    if (site !== undefined) return pulumi.output(site);
    return pulumi
      .all([hostname, address])
      .apply(([name, other]) => (isOutside(name) ? name : other));
  }
  if (tls?.publicNames !== true) return address;
  return pulumi
    .all([hostname, site ?? address])
    .apply(([name, other]) => (isPublicName(name) ? name : other));
}

/** Warns that clients are told an address which the user's own certificate probably lacks. */
export function unnamedCertificate(settings: NetworkSettings): string[] {
  const { hostname = auto } = settings;
  if (!hasForeignNames(settings) || siteOf(settings).length > 0) return [];
  if (typeof hostname !== "string" || isOutside(hostname)) return [];
  return [
    "tls.certificateSecret: the output `endpoints` has the address of the Service, for which few certificates are good; give `publicUrl` or `hostname` with a name that yours has.",
  ];
}

// Only the user knows the names in such a certificate, and they seldom include the address that a balancer gives.
function hasForeignNames({ tls, expose }: NetworkSettings): boolean {
  return tls?.certificateSecret !== undefined && hasOwnAddress(expose);
}

// An Ingress or a Gateway has no other port of the front-end behind the name.
function siteOf(settings: NetworkSettings): pulumi.Input<string>[] {
  return hasOwnProxy(settings) ? [] : hostOf(settings.publicUrl);
}

function isOutside(name: string): boolean {
  return isDnsName(name) && name.includes(".") && !/\.svc(\.|$)/i.test(name);
}

/** True for a name outside of the cluster and of private networks (RFC 6762, RFC 8375, ICANN's "internal"). */
export function isPublicName(name: string): boolean {
  const isPrivate = /(^|\.)(svc|local|localhost|internal|home\.arpa)$|\.svc\./i;
  return isDnsName(name) && name.includes(".") && !isPrivate.test(name);
}

/** The host of `publicUrl`, if it is given. */
export function hostOf(publicUrl: pulumi.Input<string> | undefined): pulumi.Input<string>[] {
  return publicUrl === undefined ? [] : [mapInput(publicUrl, (url) => new URL(url).hostname)];
}
