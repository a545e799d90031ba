import { BlockList, isIP } from "node:net";
import { Address4, Address6 } from "ip-address";

const kinds = {
  loopback: "a loopback address",
  unspecified: "the address of no machine",
  broadcast: "the address of all machines",
  multicast: "a multicast address",
  linkLocal: "a link-local address",
  localhost: "a name that each machine has for itself",
} as const;

/** Reasons why an address or a name leads nowhere from another machine. */
export type SpecialKind = keyof typeof kinds;

const special = [
  { kind: "loopback", includes: rangeList(["127.0.0.0/8", "::1/128"]) },
  { kind: "unspecified", includes: rangeList(["0.0.0.0/8", "::/128"]) },
  { kind: "broadcast", includes: rangeList(["255.255.255.255/32"]) },
  { kind: "multicast", includes: rangeList(["224.0.0.0/4", "ff00::/8"]) },
  { kind: "linkLocal", includes: rangeList(["169.254.0.0/16", "fe80::/10"]) },
] as const;

const localhost =
  /^((.+\.)?localhost[46]?|localhost[46]?\.localdomain[46]?|ip6-localhost|ip6-loopback)\.?$/i;

/** Kind of a special address or name, which other machines can't connect to; undefined for an ordinary one. */
export function specialKind(address: string): SpecialKind | undefined {
  if (localhost.test(address)) return "localhost";
  return special.find(({ includes }) => includes(address))?.kind;
}

/** The kind in words, such as "a loopback address". */
export function kindName(kind: SpecialKind): string {
  return kinds[kind];
}

/** Tells whether an address is in one of these ranges. Node's list knows 127.0.0.1 in the form ::ffff:127.0.0.1 too. */
export function rangeList(ranges: readonly string[]): (address: string) => boolean {
  const family = (address: string) => (isIP(address) === 6 ? "ipv6" : "ipv4");
  const list = new BlockList();
  for (const range of ranges) {
    const [address = "", length] = range.split("/");
    list.addSubnet(address, Number(length), family(address));
  }
  return (address) => isIP(address) !== 0 && list.check(address, family(address));
}

/** The network of a range: "192.0.2.0/24" for "192.0.2.7/24". A correct range stays as it is written. */
export function networkOf(range: string): string {
  if (!range.includes(":")) return new Address4(range).networkForm();
  const given = new Address6(range);
  const first = given.startAddress();
  if (first.isMapped4()) return `${first.to4().correctForm()}/${given.subnetMask - 96}`;
  return first.bigInt() === given.bigInt() ? range : given.networkForm();
}

/** An IPv4 address in the form of IPv6, such as "::ffff:192.0.2.1", as IPv4; any other as it is. */
export function plainAddress(address: string): string {
  return address.includes(":") ? networkOf(`${address}/128`).replace(/\/[0-9]+$/, "") : address;
}
