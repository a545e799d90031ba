import { isIP } from "node:net";
import type * as pulumi from "@pulumi/pulumi";
import {
  checkFields,
  cidrRange,
  concatInputs,
  getIfKnown,
  isRange,
  mapInput,
  portRule,
  type Problems,
  rangeList,
  type WithDefaults,
} from "../../validation";
import { type ExposeSettings, hasOwnAddress, ServiceType, TrafficPolicy } from "../service/expose";
import type { Destination } from "./destinations";
import { type AccessPeer, checkPeers, peerRules, requireEntries } from "./peers";

/** Limits for connections to the front-end and from it. */
export interface Access {
  /**
   * Address ranges in CIDR form of the hypervisors, which reach SSH (22), monitoring (`monitorPort`) and OneGate (5030).
   * Default: everybody reaches these ports.
   */
  hypervisorRanges?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Address ranges in CIDR form of the clients, which reach XML-RPC (2633), gRPC (2634), Sunstone (2616) and OneFlow
   * (2474). Default: everybody reaches these ports.
   */
  clientRanges?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Make a NetworkPolicy from these limits. It works only if the cluster enforces network policies; then no other port
   * of the pod can be reached, except by the front-end's own pods. The pod must see the sender's address, so with a
   * load balancer, node ports or external addresses `expose.externalTrafficPolicy` must be "Local". Default: true.
   */
  networkPolicy?: boolean;
  /**
   * Further destinations of the pods: marketplaces, mirrors, consoles of virtual machines. DNS, SSH and consoles of
   * `hypervisorRanges`, the database, the servers of `login.ldap`, the repositories of backups and the front-end's own
   * pods are open in any case; an empty list closes everything else. For a server that is given by its name, its port
   * is open at every address. Default: the pods may connect to anything.
   */
  destinations?: pulumi.Input<Destination[]>;
  /**
   * The proxies that lead to Sunstone: the controller of `ingress` or `gateway`, or one of yours. Default: every pod in the
   * network of the cluster. A controller in the network of its node needs the address range of the nodes here.
   */
  proxies?: pulumi.Input<AccessPeer[]>;
  /** Pods and machines that collect `metrics`. Default: every pod in the network of the cluster. */
  collectors?: pulumi.Input<AccessPeer[]>;
}

export type AccessSettings = WithDefaults<Access, "networkPolicy">;

/** Name and address of a hypervisor. */
interface HypervisorAddress {
  readonly name: pulumi.Input<string>;
  readonly address?: pulumi.Input<string>;
}

/** Checks `access` and fills in what was left out. Without `access`, nothing is limited. */
export function resolveAccess(
  problems: Problems,
  access: Access | undefined,
  expose: ExposeSettings,
  hypervisors: readonly HypervisorAddress[] = [],
): AccessSettings | undefined {
  if (access === undefined) return undefined;
  const { networkPolicy = true, hypervisorRanges, clientRanges } = access;
  const isNarrow = hypervisorRanges !== undefined || clientRanges !== undefined;
  if (networkPolicy) checkSenders(problems, expose, isNarrow);
  else checkUnused(problems, access);
  checkListed(problems, getIfKnown(hypervisorRanges), hypervisors);
  const settings = { ...access, networkPolicy };
  for (const key of ["hypervisorRanges", "clientRanges"] as const) {
    if (access[key]) settings[key] = requireEntries(`access.${key}`, access[key]);
  }
  for (const key of ["proxies", "collectors"] as const) {
    if (access[key]) settings[key] = checkPeers(problems, `access.${key}`, access[key]);
  }
  return checkFields(problems, "access", settings, {
    hypervisorRanges: cidrRange,
    clientRanges: cidrRange,
    destinations: { range: cidrRange, ports: portRule },
    proxies: peerRules,
    collectors: peerRules,
  });
}

/**
 * The same with the balancer's ranges, which follow from those of both kinds unless they are given. A proxy of the user's own
 * comes through the balancer too.
 */
export function withSourceRanges(
  expose: ExposeSettings,
  { hypervisorRanges, clientRanges, proxies = [] }: Access = {},
  isProxied = false,
): ExposeSettings {
  const isOpen = hypervisorRanges === undefined || clientRanges === undefined;
  const isGiven = expose.loadBalancerSourceRanges !== undefined;
  if (isOpen || isGiven || expose.type !== ServiceType.LoadBalancer) return expose;
  const own = isProxied ? [] : mapInput(proxies, (all) => all.flatMap(({ range }) => range ?? []));
  const ranges = concatInputs<pulumi.Input<string>>(hypervisorRanges, clientRanges, own);
  return { ...expose, loadBalancerSourceRanges: mapInput(ranges, (all) => [...new Set(all)]) };
}

function checkUnused(problems: Problems, access: Access): void {
  for (const key of ["destinations", "proxies", "collectors"] as const) {
    if (access[key] === undefined) continue;
    problems.addWithoutValue(
      `access.${key}`,
      "has no effect with `access.networkPolicy: false`, since only a NetworkPolicy does what it says; leave one of the two out.",
    );
  }
}

function checkSenders(problems: Problems, expose: ExposeSettings, isNarrow: boolean): void {
  if (expose.hostNetwork) {
    problems.add(
      "access.networkPolicy",
      true,
      "has no effect with `expose.hostNetwork`: a NetworkPolicy is for pods in the cluster's network; set it to false, and let the node's firewall do the same.",
    );
    return;
  }
  const isReachedByNodes = hasOwnAddress(expose) || expose.type === ServiceType.NodePort;
  if (isNarrow && isReachedByNodes && expose.externalTrafficPolicy !== TrafficPolicy.Local) {
    problems.add(
      "expose.externalTrafficPolicy",
      expose.externalTrafficPolicy ?? TrafficPolicy.Cluster,
      'shows the pod the addresses of nodes instead of the senders\', so `access` would shut out those whom it names; set it to "Local", or set `access.networkPolicy: false`.',
    );
  }
}

// Names are resolved elsewhere and later: only what is an address can be told now.
function checkListed(
  problems: Problems,
  ranges: readonly pulumi.Input<string>[] | undefined,
  hypervisors: readonly HypervisorAddress[],
): void {
  if (!ranges?.every((range) => typeof range === "string")) return;
  const isListed = rangeList(ranges.filter(isRange));
  const shutOut = hypervisors
    .map(({ name, address = name }) => address)
    .filter((address) => typeof address === "string")
    .filter((address) => isIP(address) !== 0 && !isListed(address));
  if (shutOut.length === 0) return;
  problems.add(
    "access.hypervisorRanges",
    ranges,
    `shuts out hypervisors that are listed (${shutOut.join(", ")}); add their range, or take them from \`hypervisors\`.`,
  );
}
