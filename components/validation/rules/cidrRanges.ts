import { BlockList, isIP } from "node:net";
import { Address4, Address6 } from "ip-address";

const descriptions = {
  loopback: "a loopback address",
  unspecified: "an unspecified address",
  broadcast: "the broadcast address",
  multicast: "a multicast address",
  linkLocal: "a link-local address",
  localhost: "a loopback name",
} as const;

/** Kinds of addresses and names that another host can't connect to. */
export type SpecialAddressKind = keyof typeof descriptions;

const specialRanges = [
  { kind: "loopback", includes: createCidrMatcher(["127.0.0.0/8", "::1/128"]) },
  { kind: "unspecified", includes: createCidrMatcher(["0.0.0.0/8", "::/128"]) },
  { kind: "broadcast", includes: createCidrMatcher(["255.255.255.255/32"]) },
  { kind: "multicast", includes: createCidrMatcher(["224.0.0.0/4", "ff00::/8"]) },
  { kind: "linkLocal", includes: createCidrMatcher(["169.254.0.0/16", "fe80::/10"]) },
] as const;

const localhost =
  /^((.+\.)?localhost[46]?|localhost[46]?\.localdomain[46]?|ip6-localhost|ip6-loopback)\.?$/i;

/** Classifies an address or name that other hosts can't connect to. Returns undefined for a regular one. */
export function classifySpecialAddress(address: string): SpecialAddressKind | undefined {
  if (localhost.test(address)) return "localhost";
  return specialRanges.find(({ includes }) => includes(address))?.kind;
}

/** Returns a description such as "a loopback address". */
export function describeAddressKind(kind: SpecialAddressKind): string {
  return descriptions[kind];
}

/**
 * Returns a predicate for membership in the CIDR ranges. It also matches IPv4-mapped addresses such as
 * ::ffff:127.0.0.1.
 */
export function createCidrMatcher(ranges: readonly string[]): (address: string) => boolean {
  const family = (address: string) => (isIP(address) === 6 ? "ipv6" : "ipv4");
  const list = new BlockList();
  for (const range of ranges) {
    const [address = "", length] = range.split("/");
    list.addSubnet(address, Number(length), family(address));
  }
  return (address) => isIP(address) !== 0 && list.check(address, family(address));
}

/**
 * Clears the host bits of a range: "192.0.2.7/24" becomes "192.0.2.0/24". A range without host bits keeps its spelling.
 */
export function toNetworkCidr(range: string): string {
  if (!range.includes(":")) return new Address4(range).networkForm();
  const parsed = new Address6(range);
  const first = parsed.startAddress();
  if (first.isMapped4()) return `${first.to4().correctForm()}/${parsed.subnetMask - 96}`;
  return first.bigInt() === parsed.bigInt() ? range : parsed.networkForm();
}

/** Converts an IPv4-mapped address such as "::ffff:192.0.2.1" to IPv4. Other addresses are returned unchanged. */
export function unmapIPv4(address: string): string {
  return address.includes(":") ? toNetworkCidr(`${address}/128`).replace(/\/[0-9]+$/, "") : address;
}
