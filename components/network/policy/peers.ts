import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  checkWhenKnown,
  cidrRange,
  dnsLabelRule,
  isDeferred,
  mapInput,
  objectNameRule,
  Problems,
} from "../../validation";

type Peer = k8s.types.input.networking.v1.NetworkPolicyPeer;

/** A source that may connect to a port. Set exactly one of `namespace` and `range`. */
export interface AccessPeer {
  /** Namespace whose pods may connect. */
  namespace?: pulumi.Input<string>;
  /** CIDR range, such as "192.0.2.0/24". Pods that use `hostNetwork` have the addresses of their nodes. */
  range?: pulumi.Input<string>;
}

export const peerRules = {
  // The name becomes the value of a label.
  namespace: (name: string) => (name.length > 63 ? dnsLabelRule : objectNameRule)(name),
  range: cidrRange,
};

/**
 * Rejects an Output that resolves to an empty allowlist, such as the ranges of hosts that don't exist yet. Kubernetes would
 * read it as "allow everyone".
 */
export function requireEntries<T>(
  property: string,
  list: pulumi.Input<T[]>,
  effect = "allows every source",
): pulumi.Input<T[]> {
  if (!isDeferred(list)) return list;
  return checkWhenKnown<T[], T[]>(new Problems(), list, (problems, entries) => {
    const violation = `resolved to an empty list, which ${effect}. Add an entry, or omit it.`;
    if (entries.length === 0) problems.addWithoutValue(property, violation, "Required");
    return entries;
  });
}

/** Checks that each peer has either a namespace or a range. */
export function checkPeers(
  problems: Problems,
  property: string,
  peers: pulumi.Input<AccessPeer[]>,
): pulumi.Input<AccessPeer[]> {
  return checkWhenKnown(problems, requireEntries(property, peers), (entryProblems, resolved) => {
    for (const [index, { namespace, range }] of resolved.entries()) {
      if ((namespace === undefined) !== (range === undefined)) continue;
      const violation = "must have exactly one of `namespace` and `range`.";
      const code = range === undefined ? "Required" : "Conflict";
      entryProblems.addWithoutValue(`${property}[${index}]`, violation, code);
    }
    return resolved;
  });
}

/** Converts peers to NetworkPolicy peers. Undefined selects all pods on the cluster network. */
export function toPolicyPeers(
  peers: pulumi.Input<readonly AccessPeer[]> | undefined,
): pulumi.Input<Peer[]> {
  if (peers === undefined) return [{ namespaceSelector: {} }];
  return mapInput(peers, (resolved) =>
    resolved.map(({ namespace, range }) =>
      range === undefined ? toNamespacePeer(namespace ?? "") : { ipBlock: { cidr: range } },
    ),
  );
}

/** Converts CIDR ranges to NetworkPolicy peers. Returns undefined, which matches any address, without ranges. */
export function toIpBlockPeers(
  ranges: pulumi.Input<readonly pulumi.Input<string>[]> | undefined,
): pulumi.Input<Peer[]> | undefined {
  return ranges && mapInput(ranges, (resolved) => resolved.map((cidr) => ({ ipBlock: { cidr } })));
}

/** Returns a peer that selects all pods of a namespace, by the name label that the API server sets. */
export function toNamespacePeer(namespace: pulumi.Input<string>): Peer {
  return { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } } };
}

/** An egress destination that the front-end's pods may connect to. */
export interface Destination {
  /** CIDR range, such as "203.0.113.0/24". "0.0.0.0/0" allows all IPv4 addresses. */
  range: pulumi.Input<string>;
  /** Allowed TCP ports in the range. Default: all TCP and UDP ports. */
  ports?: pulumi.Input<number[]>;
}
