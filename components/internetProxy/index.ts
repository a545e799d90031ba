// The HTTP proxy for the front-end's internet access.

import * as pulumi from "@pulumi/pulumi";
import { buildProxyVariables, listClusterHosts } from "../image";
import { getHeadlessName, toEnv } from "../kubernetes";
import type { PodPart } from "../pod";
import { checkFields, isCidr, type Problems, type Rule, urlRule } from "../validation";

/** An HTTP proxy, such as a corporate proxy, for the front-end's internet access and for backups on S3. */
export interface InternetProxy {
  /** URL of the proxy, without credentials, such as "http://proxy.example.net:3128". */
  url: pulumi.Input<string>;
  /**
   * Destinations that bypass the proxy (`no_proxy`): host names, domains such as ".example.net", IP addresses and IPv4
   * CIDR ranges. Cluster-internal names and the front-end itself always bypass it. Default: none.
   */
  except?: pulumi.Input<string[]>;
}

const proxyRule: Rule<string> = (value) => {
  if (/^[\w.-]+:\d+\/?$/.test(value)) return 'has no URL scheme. Put "http://" before it.';
  const violation = urlRule(value);
  if (violation !== undefined) return violation;
  const { protocol, username, password } = new URL(value);
  if (username + password !== "") {
    return "contains credentials, which anyone who can read pods could see. Remove them, and configure the proxy to allow the nodes by IP address.";
  }
  return protocol === "http:"
    ? undefined
    : 'is not an HTTP proxy URL. Use "http://", which most proxies also accept for HTTPS traffic.';
};

const noProxyEntryRule: Rule<string> = (value) => {
  if (/[,\s]/.test(value.trim())) {
    return "contains several destinations. Use one list entry for each.";
  }
  if (/^\*\.[A-Za-z0-9._-]+$/.test(value)) {
    return `contains a wildcard, which no_proxy does not support. Use ${JSON.stringify(value.slice(1))} to match the entire domain.`;
  }
  // Programs split no_proxy entries into host and port at a colon, which breaks IPv6 ranges.
  if (value.includes(":") && isCidr(value)) {
    return "is an IPv6 range, which no_proxy does not support. Use individual names or addresses.";
  }
  const looksLikeName = /^[A-Za-z0-9._:-]+$/.test(value) && !/^[\d.]+-[\d.]+$/.test(value);
  return looksLikeName || isCidr(value)
    ? undefined
    : 'is not a host name, domain, IP address or CIDR range. Use a value such as "mirror.example.net", ".example.net" or "192.0.2.0/24".';
};

export function resolveInternetProxy(
  problems: Problems,
  proxy: InternetProxy | undefined,
): InternetProxy | undefined {
  // Treat the proxy URL as secret, so that a validation error doesn't print a password in it.
  const url = { rule: proxyRule, isSecret: true };
  return proxy && checkFields(problems, "internetProxy", proxy, { url, except: noProxyEntryRule });
}

interface InternetProxySettings {
  readonly internetProxy: InternetProxy | undefined;
  readonly clusterDomain: string;
  readonly name: string;
  readonly replicas: number;
}

/** Returns the proxy variables for oned, which queries marketplaces and downloads images, and for the backups in the pod. */
export function createInternetProxy(
  { internetProxy, clusterDomain, name, replicas }: InternetProxySettings,
  { hostname }: { readonly hostname: pulumi.Output<string> },
): PodPart {
  if (internetProxy === undefined) return {};
  // Add the short domain by which replicas address each other.
  const replicaDomain = replicas > 1 ? `,.${getHeadlessName(name)}` : "";
  const internalHosts = pulumi.interpolate`${listClusterHosts(clusterDomain)},${hostname}${replicaDomain}`;
  const variables = buildProxyVariables(internetProxy, internalHosts);
  return {
    oned: { env: toEnv(variables) },
    // An SSH login inherits no variables, so the container stores these for the S3 client.
    sshd: { env: toEnv({ OPENNEBULA_S3_PROXY: pulumi.jsonStringify(variables) }) },
  };
}
