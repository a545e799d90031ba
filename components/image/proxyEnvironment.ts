import * as pulumi from "@pulumi/pulumi";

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
