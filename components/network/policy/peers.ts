import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  checkWhenKnown,
  cidrRange,
  isDeferred,
  mapInput,
  objectNameRule,
  Problems,
} from "../../validation";

type Peer = k8s.types.input.networking.v1.NetworkPolicyPeer;

/** Pods or machines that may reach a port: give `namespace` or `range`. */
export interface AccessPeer {
  /** Namespace whose pods may reach the port. */
  namespace?: pulumi.Input<string>;
  /**
   * Address range in CIDR form, such as "192.0.2.0/24". Pods in the network of their node (`hostNetwork`) have the
   * addresses of the nodes.
   */
  range?: pulumi.Input<string>;
}

export const peerRules = { namespace: objectNameRule, range: cidrRange };

/**
 * Rejects an Output that resolves to an empty allowlist, such as the ranges of hosts that don't exist yet. Kubernetes would
 * read it as "allow everyone".
 */
export function requireEntries<T>(property: string, list: pulumi.Input<T[]>): pulumi.Input<T[]> {
  if (!isDeferred(list)) return list;
  return checkWhenKnown<T[], T[]>(new Problems(), list, (problems, entries) => {
    const violation =
      "resolved to an empty list, which allows every source; add an entry, or omit it.";
    if (entries.length === 0) problems.addWithoutValue(property, violation);
    return entries;
  });
}

/** Checks that each peer has either a namespace or a range. */
export function checkPeers(
  problems: Problems,
  property: string,
  peers: pulumi.Input<AccessPeer[]>,
): pulumi.Input<AccessPeer[]> {
  return checkWhenKnown(problems, requireEntries(property, peers), (found, known) => {
    for (const [index, { namespace, range }] of known.entries()) {
      if ((namespace === undefined) !== (range === undefined)) continue;
      const violation = "needs either `namespace` or `range`; give one of the two.";
      found.addWithoutValue(`${property}[${index}]`, violation);
    }
    return known;
  });
}

/** Peers in Kubernetes' words; without peers, every pod in the network of the cluster. */
export function policyPeers(
  peers: pulumi.Input<readonly AccessPeer[]> | undefined,
): pulumi.Input<Peer[]> {
  if (peers === undefined) return [{ namespaceSelector: {} }];
  return mapInput(peers, (known) =>
    known.map(({ namespace, range }) =>
      range === undefined ? podsOf(namespace ?? "") : { ipBlock: { cidr: range } },
    ),
  );
}

/** The machines in these ranges; undefined for all machines. */
export function machinesIn(
  ranges: pulumi.Input<readonly pulumi.Input<string>[]> | undefined,
): pulumi.Input<Peer[]> | undefined {
  return ranges && mapInput(ranges, (known) => known.map((cidr) => ({ ipBlock: { cidr } })));
}

/** The pods of a namespace, by the label that the API server gives to each. */
export function podsOf(namespace: pulumi.Input<string>): Peer {
  return { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } } };
}
