// The variables that give an HTTP proxy to the image's build and to its containers.

import * as pulumi from "@pulumi/pulumi";
import { type ContainerAccess, toEnv } from "../kubernetes";

/** An HTTP proxy, and the destinations that bypass it. */
export interface ProxySettings {
  readonly url: pulumi.Input<string>;
  readonly except?: pulumi.Input<readonly string[]>;
}

/** Builds the proxy environment variables in lowercase and uppercase, because some programs read only one form. */
export function buildProxyVariables(
  { url, except = [] }: ProxySettings,
  internalHosts: pulumi.Input<string>,
): Record<string, pulumi.Input<string>> {
  const noProxy = pulumi.output([internalHosts, except]).apply((names) => names.flat().join(","));
  return {
    http_proxy: url,
    https_proxy: url,
    no_proxy: noProxy,
    HTTP_PROXY: url,
    HTTPS_PROXY: url,
    NO_PROXY: noProxy,
  };
}

/** Lists the cluster's own destinations. Kubernetes expands the variable. */
export function listClusterHosts(clusterDomain: string): string {
  return `localhost,127.0.0.1,$(KUBERNETES_SERVICE_HOST),.svc,.${clusterDomain}`;
}

/** Returns the proxy variables for a container that may connect to a backup bucket. */
export function buildBucketProxyEnv(
  proxy: ProxySettings | undefined,
  clusterDomain: string,
): ContainerAccess["env"] {
  // The EKS Pod Identity agent runs on the node.
  const direct = `${listClusterHosts(clusterDomain)},169.254.170.23,fd00:ec2::23`;
  return proxy === undefined ? [] : toEnv(buildProxyVariables(proxy, direct));
}
