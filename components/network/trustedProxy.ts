import { daemonSettings } from "../daemons";
import { getIfKnown, type Problems } from "../validation";
import { isExternal, TrafficPolicy } from "./service/expose";
import type { NetworkSettings } from "./settings";

/** True if an Ingress or a Gateway leads to Sunstone. */
export function hasOwnProxy({
  ingress,
  gateway,
}: Pick<NetworkSettings, "ingress" | "gateway">): boolean {
  return ingress !== undefined || gateway !== undefined;
}

/**
 * Login driver of FireEdge that asks for no password, if it is set: it trusts the user's name in the request, which the
 * proxy before it writes. FireEdge can't tell that proxy from anybody else.
 */
export function trustedLogin({
  configurationChanges,
  services,
}: NetworkSettings): string | undefined {
  if (!daemonSettings(services, "fireedge").enabled) return undefined;
  const login = configurationChanges
    .filter(({ file, path }) => file === "/etc/one/fireedge-server.conf" && path === "auth")
    .at(-1)?.value;
  return login === "remote" || login === "x509" ? login : undefined;
}

/** Checks that only the proxy reaches a FireEdge that believes it. */
export function checkTrustedProxy(problems: Problems, settings: NetworkSettings): void {
  const { access, expose } = settings;
  const login = trustedLogin(settings);
  if (login === undefined) return;
  const why = `while FireEdge with \`auth: ${login}\` takes every request for one of its proxy`;
  if (expose.hostNetwork) {
    problems.add(
      "expose.hostNetwork",
      true,
      `opens port 2616 of the node to everybody, ${why}; use a Service, or another \`auth\`.`,
    );
  } else if (access?.networkPolicy !== true || access.proxies === undefined) {
    problems.addWithoutValue(
      "access.proxies",
      `must name the proxy, ${why}; give the namespace of its pods, such as [{ namespace: "ingress-nginx" }], and leave \`access.networkPolicy\` on.`,
    );
  } else if (
    !hasOwnProxy(settings) &&
    isExternal(expose) &&
    // An unresolved list may contain a range.
    (getIfKnown(access.proxies)?.some(({ range }) => range !== undefined) ?? true) &&
    expose.externalTrafficPolicy !== TrafficPolicy.Local
  ) {
    problems.add(
      "expose.externalTrafficPolicy",
      expose.externalTrafficPolicy ?? TrafficPolicy.Cluster,
      `hides who sends behind the addresses of nodes, ${why}; set it to "Local".`,
    );
  }
}
