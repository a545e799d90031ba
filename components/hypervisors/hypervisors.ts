import * as pulumi from "@pulumi/pulumi";
import { publicKeyRule } from "../credentials";
import {
  checkFields,
  checkWhenKnown,
  clusterNameRule,
  hostNameRule,
  hypervisorAddressRule,
  isDeferred,
  packagedDrivers,
  portRule,
  type Problems,
  type Rule,
  type WithDefaults,
} from "../validation";
import { canonicalAddress, isSameServer } from "./fencing/deviceIdentity";
import { type PowerControl, resolvePowerControl } from "./fencing/deviceSettings";

/** A KVM host outside the cluster, managed by this OpenNebula. */
export interface Hypervisor {
  /**
   * Name of the host in OpenNebula, 2 to 63 letters, digits, dots, hyphens and underscores, with a letter or digit at
   * both ends. The front-end connects to it by SSH, so it must resolve to the host unless `address` is given.
   */
  name: pulumi.Input<string>;
  /**
   * IP address or DNS name that the front-end's SSH, and guacd for consoles, connect to instead of `name`. A DNS name is
   * resolved for guacd at each enrolment and start of the pod. Default: `name`.
   */
  address?: pulumi.Input<string>;
  /** TCP port of the host's SSH server, for the front-end and the other hypervisors. Default: 22. */
  sshPort?: pulumi.Input<number>;
  /**
   * Monitoring driver (`onehost create -i`): "kvm", "qemu", "lxc", or a driver declared in `settings`. Default: "kvm".
   */
  imDriver?: string;
  /**
   * Virtualization driver (`onehost create -v`): "kvm", "qemu", "lxc", or a driver declared in `settings`. Default:
   * "kvm".
   */
  vmDriver?: string;
  /** Name of its OpenNebula cluster, which must exist: at most 128 bytes, blanks allowed. Default: "default". */
  cluster?: pulumi.Input<string>;
  /**
   * Public SSH host key, "ssh-ed25519 AAAA…", pinned in the front-end's known_hosts. Default: the first key that the
   * host shows is accepted, and later changes are refused.
   */
  sshHostKey?: pulumi.Input<string>;
  /** Way to switch the host off when it doesn't answer any more, used by `recovery`. Default: none. */
  powerControl?: PowerControl;
}

/** Default port of SSH servers. */
export const usualSshPort = 22;

/** A host whose identity has resolved. */
export interface KnownHypervisor extends Hypervisor {
  name: string;
  sshPort?: number;
  cluster?: string;
}

export type HypervisorSettings = WithDefaults<
  KnownHypervisor,
  "imDriver" | "vmDriver" | "cluster" | "sshPort"
>;

// A driver of the user's own is made known to oned in its configuration, and only then can a host have it.
function driverRule(isDeclared: boolean, place: string): Rule<string> {
  return (value) =>
    packagedDrivers.includes(value) || (isDeclared && /^[A-Za-z0-9_-]{1,32}$/.test(value))
      ? undefined
      : packagedDrivers.includes(value.toLowerCase())
        ? `has capitals; write ${JSON.stringify(value.toLowerCase())}.`
        : `is not one of OpenNebula's drivers; give "kvm", "qemu" or "lxc", or declare your own by \`settings\` (${place}).`;
}

/** Checks the hypervisors and fills in what was left out; without a list, OpenNebula's hosts aren't managed. */
export function resolveHypervisors(
  problems: Problems,
  hypervisors: pulumi.Input<readonly Hypervisor[]> | undefined,
  declared = { im: false, vm: false },
): pulumi.Input<HypervisorSettings[]> | undefined {
  if (hypervisors === undefined) return undefined;
  // Hosts are validated against each other, so one unresolved identity defers the whole list.
  const hosts: pulumi.Input<readonly KnownHypervisor[]> = areKnown(hypervisors)
    ? hypervisors
    : pulumi.output(hypervisors);
  return checkWhenKnown(problems, hosts, (found, known) => checkHosts(found, known, declared));
}

function areKnown(hosts: pulumi.Input<readonly Hypervisor[]>): hosts is readonly KnownHypervisor[] {
  const isKnown = ({ name, sshPort, cluster }: Hypervisor): boolean =>
    ![name, sshPort, cluster].some(isDeferred);
  return Array.isArray(hosts) && hosts.every(isKnown);
}

function checkHosts(
  problems: Problems,
  hypervisors: readonly KnownHypervisor[],
  declared: { readonly im: boolean; readonly vm: boolean },
): HypervisorSettings[] {
  const defaults = { imDriver: "kvm", vmDriver: "kvm", cluster: "default", sshPort: usualSshPort };
  return hypervisors.map((hypervisor, index) => {
    const path = `hypervisors[${index}]`;
    const others = hypervisors.slice(0, index);
    checkTwins(problems, path, hypervisor, others);
    const { powerControl } = hypervisor;
    checkSharedControl(problems, `${path}.powerControl`, powerControl, others);
    const control = powerControl && {
      powerControl: resolvePowerControl(problems, `${path}.powerControl`, powerControl),
    };
    return checkFields(
      problems,
      path,
      { ...defaults, ...hypervisor, ...control },
      {
        imDriver: driverRule(declared.im, "IM_MAD of /etc/one/monitord.conf"),
        vmDriver: driverRule(declared.vm, "VM_MAD of /etc/one/oned.conf"),
        name: hostNameRule,
        cluster: clusterNameRule,
        address: { rule: hypervisorAddressRule, isAddress: true },
        sshPort: portRule,
        sshHostKey: publicKeyRule,
      },
    );
  });
}

// DNS doesn't tell capitals from small letters, and OpenNebula does: one machine would be two hosts.
function checkTwins(
  problems: Problems,
  path: string,
  hypervisor: KnownHypervisor,
  others: readonly KnownHypervisor[],
): void {
  const { name, address } = hypervisor;
  const sameName = others.find((other) => canonicalAddress(other.name) === canonicalAddress(name));
  if (sameName !== undefined) {
    const violation =
      sameName.name === name
        ? "is listed twice; list each host once."
        : `is the same host as ${JSON.stringify(sameName.name)}, since capitals don't count in host names; list each host once.`;
    problems.add(`${path}.name`, name, violation);
    return;
  }
  const place = placeOf(hypervisor);
  const samePlace = others.find((other) => place !== undefined && placeOf(other) === place);
  if (samePlace === undefined) return;
  const violation = `leads to the same machine as ${JSON.stringify(samePlace.name)}; give each host its own address.`;
  if (address === undefined) problems.add(`${path}.name`, name, violation);
  else problems.add(`${path}.address`, address, violation);
}

// When one of them falls silent, the other one would be switched off, and virtual machines would run twice.
function checkSharedControl(
  problems: Problems,
  path: string,
  control: PowerControl | undefined,
  others: readonly KnownHypervisor[],
): void {
  if (control === undefined) return;
  const twin = others.find(
    ({ powerControl }) => powerControl !== undefined && isSameServer(powerControl, control),
  );
  if (twin === undefined) return;
  problems.addWithoutValue(
    path,
    `switches the same server as that of ${JSON.stringify(twin.name)}; give each host its own address, \`system\` or plug.`,
  );
}

/** Address and port that the front-end connects to; undefined while they aren't known. */
function placeOf({
  name,
  address = name,
  sshPort = usualSshPort,
}: KnownHypervisor): string | undefined {
  return typeof address === "string" ? `${canonicalAddress(address)} ${sshPort}` : undefined;
}
