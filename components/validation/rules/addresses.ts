import { isIP, isIPv4, isIPv6 } from "node:net";
import type { InputRule, Rule, Violation } from "../problems";
import { kindName, networkOf, plainAddress, type SpecialKind, specialKind } from "./cidrRanges";
import { wholeNumberRule } from "./quantity";

/** Value by which a user leaves the choice to OpenNebula. */
export const auto = "auto";

const dnsName =
  /^(?=.{1,253}$)[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?(\.[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?)*$/;

/** True for a DNS name, with or without a final dot. Digits and dots alone are a mistyped address. */
export function isDnsName(text: string): boolean {
  const name = withoutFinalDot(text);
  return dnsName.test(name) && !/^[0-9.]+$/.test(name) && !isOddAddress(name);
}

// Resolvers take "0x7f.1" for 127.0.0.1, and so does the parser of URLs.
function isOddAddress(name: string): boolean {
  const url = `http://${name}`;
  return URL.canParse(url) && isIPv4(new URL(url).hostname);
}

/** A DNS name as OpenNebula's own files have it: "one.example.net." is the same name as "one.example.net". */
export function withoutFinalDot(name: string): string {
  return name.endsWith(".") ? name.slice(0, -1) : name;
}

/** Form of HOSTNAME in oned.conf: it goes into `host:path` of scp and rsync, so no port and no IPv6 literal. */
export const hostnameForm: Rule<string> = (value) =>
  value === auto || isIPv4OrName(value)
    ? undefined
    : isIPv4OrName(bareAddress(value) ?? "")
      ? `is more than an address; write ${JSON.stringify(bareAddress(value))}.`
      : 'is neither a DNS name nor an IPv4 address; give one that hypervisors reach on port 22, without port, or "auto".';

/** HOSTNAME of oned.conf as a user gives it. */
export const hostnameRule: Rule<string> = (value) =>
  hostnameForm(value) ?? misspeltAuto(value) ?? unreachable(value, frontEnd);

/** MONITOR_ADDRESS of monitord.conf. */
export const monitorAddressRule: Rule<string> = (value) =>
  value === auto || isIPOrName(value)
    ? (misspeltAuto(value) ?? unreachable(value, frontEnd))
    : bareAddress(value) !== undefined
      ? `is more than an address; write ${JSON.stringify(bareAddress(value))}.`
      : 'is neither a DNS name nor an IP address; give one that hypervisors reach, without port, or "auto".';

/** Address at which hypervisors find OneGate. They put it in nftables as IPv4. */
export const proxyAddressRule: Rule<string> = (value) =>
  proxyForm(value) ?? unreachable(value, frontEnd);

/** Address that the proxy of a hypervisor connects to. It may be on the hypervisor itself and its link. */
export const proxiedAddressRule: Rule<string> = (value) =>
  proxyForm(value) ?? unreachable(value, proxied, ["loopback", "localhost", "linkLocal"]);

/** Address at which the front-end's SSH finds a hypervisor. */
export const hypervisorAddressRule: Rule<string> = (value) => {
  const bare = bareAddress(value);
  if (bare === undefined) return serverForm(value) ?? unreachable(value, hypervisor);
  const more = [
    ...(value.includes("@") ? ["the user into `enrolment.login`"] : []),
    ...(/:\d+$/.test(value) ? ["the port into `sshPort`"] : []),
  ];
  return `is more than an address; write ${[JSON.stringify(bare), ...more].join(", and ")}.`;
};

/**
 * Address of oned's database. In the network of the node a loopback address is the node's, while MySQL's client always
 * takes "localhost" for a socket file.
 */
export function databaseHostRule(hostNetwork: boolean): Rule<string> {
  return serverRule("a database", hostNetwork ? ["loopback"] : []);
}

/** Address of an LDAP server. In the network of the node a loopback address is the node's. */
export function ldapHostRule(hostNetwork: boolean): Rule<string> {
  return serverRule("an LDAP server", hostNetwork ? ["loopback", "localhost"] : []);
}

function serverRule(server: string, allowed: readonly SpecialKind[]): Rule<string> {
  const consequence = `by which the front-end's pod doesn't reach ${server}; give the address or name of the server.`;
  return (value) => serverForm(value) ?? unreachable(value, consequence, allowed);
}

/** `externalIPs` of a Service. */
export const externalIPRule: Rule<string> = (value) =>
  isIP(value) === 0 || value.includes("%")
    ? 'is not an IP address; write one such as "192.0.2.10", without port.'
    : unreachable(value, notRouted);

/** An address of `externalIPs`. Kubernetes 1.36 takes IPv4 only as such. */
export const externalIP: InputRule = { rule: externalIPRule, written: plainAddress };

/** Address at which virtual machines find OneGate. Their hypervisor may serve it at a link-local address. */
export const onegateHostRule: Rule<string> = (value) =>
  unreachable(value, onegate, ["linkLocal"], "leads to");

export const urlRule: Rule<string> = (value) => {
  const isUrl = URL.canParse(value) && /^https?:$/.test(new URL(value).protocol);
  return isUrl && !/[\s"'\\]/.test(value)
    ? undefined
    : URL.canParse(`http://${value}`) && /^[\w.-]+(:\d+)?(\/|$)/.test(value)
      ? 'is not an http or https URL; write "http://" or "https://" before it.'
      : 'is not an http or https URL; write one such as "https://mirror.example.net/repo".';
};

export const portRule = wholeNumberRule("a port number", 1, 65_535);

/** The range that somebody writes with stars, a mask or as a word; undefined if nobody knows. */
function rangeMeant(value: string): string | undefined {
  if (/^(any|all|\*)$/i.test(value)) return "0.0.0.0/0";
  const [, net = ""] = /^((?:\d+\.){3})0 ?- ?(?:\1)?255$/.exec(value) ?? [];
  if (net !== "") return `${net}0/24`;
  if (/^\d+(\.\d+){1,2}\.?$/.test(value)) return rangeMeant(`${value.replace(/\.$/, "")}.*`);
  const [, address = "", mask = ""] = /^([\d.]+)\/(255[\d.]+)$/.exec(value) ?? [];
  const bits = mask
    .split(".")
    .map((part) => Number(part).toString(2).padStart(8, "0"))
    .join("");
  if (isIPv4(address) && /^1+0*$/.test(bits)) {
    return `${address}/${bits.replaceAll("0", "").length}`;
  }
  const [, start = ""] = /^((?:\d+\.){1,3})\*(?:\.\*)*$/.exec(value) ?? [];
  const parts = start.split(".").length - 1;
  return parts > 0 ? `${start}${"0.".repeat(4 - parts).slice(0, -1)}/${parts * 8}` : undefined;
}

/** A range of addresses, also if it is written with an address in it. */
export const cidrRule: Rule<string> = (value) => {
  const [address = "", length = "", ...rest] = value.split("/");
  const bits = isIPv4(address) ? 32 : isIPv6(address) && !address.includes("%") ? 128 : -1;
  return rest.length === 0 && /^(0|[1-9][0-9]{0,2})$/.test(length) && Number(length) <= bits
    ? undefined
    : rangeMeant(value) !== undefined
      ? `is not a range of addresses; write "${rangeMeant(value) ?? ""}".`
      : isIP(value) === 0 || value.includes("%")
        ? 'is not a range of addresses; write it in CIDR form such as "192.0.2.0/24".'
        : `is not a range of addresses; write "${value}/${isIPv4(value) ? 32 : 128}" for this one.`;
};

/**
 * A range of addresses in CIDR form. Kubernetes before 1.36 also accepts another address of the range before the slash,
 * and newer versions don't. So the range is written with its first address.
 */
export const cidrRange: InputRule = { rule: cidrRule, written: networkOf };

/** True if a text is a range of addresses. */
export function isRange(text: string): boolean {
  return cidrRule(text) === undefined;
}

const frontEnd =
  "by which hypervisors don't reach the front-end; give an address or name that they reach.";
const proxied = "which hypervisors can't reach; give an address or name that they reach.";
const hypervisor =
  "by which the front-end's pod doesn't reach another machine; give the address or name of the hypervisor.";
const notRouted =
  "which Kubernetes can't route to the front-end; give an address that is routed to the nodes.";
const onegate =
  "by which virtual machines don't reach OneGate; give an address or name that they reach.";

function unreachable(
  value: string,
  consequence: string,
  allowed: readonly SpecialKind[] = [],
  verb = "is",
): Violation | undefined {
  const kind = specialKind(value);
  return kind === undefined || allowed.includes(kind)
    ? undefined
    : `${verb} ${kindName(kind)}, ${consequence}`;
}

// Only the very word means OpenNebula's own choice, and what looks like it is hardly a host.
function misspeltAuto(value: string): Violation | undefined {
  return value !== auto && withoutFinalDot(value).toLowerCase() === auto
    ? 'would be taken for the name of a host; write "auto" in lower case for OpenNebula\'s own choice.'
    : undefined;
}

const serverForm: Rule<string> = (value) => {
  if (isIPOrName(value)) return undefined;
  const bare = bareAddress(value);
  return bare === undefined
    ? "is neither a DNS name nor an IP address; give one, without scheme and port."
    : `is more than an address; write ${JSON.stringify(bare)}.`;
};

/** The address in "ssh://admin@192.0.2.1:22" or "192.0.2.1/24"; undefined if there is no other text around one. */
export function bareAddress(value: string): string | undefined {
  const [, bracketed, plain] =
    /^(?:(?:jdbc:)?[a-z][a-z\d+.-]*:\/\/)?(?:[^@\s/]*@)?(?:\[([^\]]+)\]|([^:/\s]+))(?::\d+)?(?:\/.*)?$/i.exec(
      value,
    ) ?? [];
  const found = bracketed ?? plain ?? "";
  return found !== value && isIPOrName(found) ? found : undefined;
}

const proxyForm: Rule<string> = (value) =>
  isIPv4OrName(value)
    ? undefined
    : "is neither an IPv4 address nor a DNS name; the transparent proxy of the hosts speaks only IPv4: give one of these, without port.";

function isIPOrName(value: string): boolean {
  return isIP(value) !== 0 || isDnsName(value);
}

function isIPv4OrName(value: string): boolean {
  return isIPv4(value) || isDnsName(value);
}
