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
import { type PowerControl, resolvePowerControl } from "./fencing/device";
import { normalizeDeviceAddress, isSameServer } from "./fencing/target";

/** A KVM host outside the Kubernetes cluster that this front-end manages. */
export interface Hypervisor {
  /**
   * Name of the host in OpenNebula: 2 to 63 letters, digits, dots, hyphens and underscores, starting and ending with a
   * letter or digit. The front-end connects to this name over SSH, so it must resolve unless `address` is set.
   */
  name: pulumi.Input<string>;
  /** IP address or DNS name to use instead of `name` for SSH, which also carries VNC consoles. Default: `name`. */
  address?: pulumi.Input<string>;
  /** TCP port of the host's SSH server, used by the front-end and the other hypervisors. Default: 22. */
  sshPort?: pulumi.Input<number>;
  /** Monitoring driver (`onehost create -i`): "kvm", "qemu", "lxc", or one from `settings`. Default: "kvm". */
  imDriver?: string;
  /** Virtualization driver (`onehost create -v`): "kvm", "qemu", "lxc", or one from `settings`. Default: "kvm". */
  vmDriver?: string;
  /** Name of an existing OpenNebula cluster for the host: at most 128 bytes, spaces allowed. Default: "default". */
  cluster?: pulumi.Input<string>;
  /**
   * The host's public SSH host key ("ssh-ed25519 AAAA…"), which is pinned in the front-end's known_hosts. A new host
   * needs it with `enrolment.login`. Default: the first key that the host presents is trusted, and later changes are
   * rejected.
   */
  sshHostKey?: pulumi.Input<string>;
  /** Fencing device (BMC or PDU) that `recovery` uses to power off the host if it is unresponsive. Default: none. */
  powerControl?: PowerControl;
}

export const defaultSshPort = 22;

/** A hypervisor whose name, SSH port and cluster are plain values instead of Outputs. */
export interface KnownHypervisor extends Hypervisor {
  name: string;
  sshPort?: number;
  cluster?: string;
}

export type HypervisorSettings = WithDefaults<
  KnownHypervisor,
  "imDriver" | "vmDriver" | "cluster" | "sshPort"
>;

// A host can use a custom driver only if oned's configuration declares that driver.
function createDriverRule(isDeclared: boolean, configKey: string): Rule<string> {
  return (value) =>
    packagedDrivers.includes(value) || (isDeclared && /^[A-Za-z0-9_-]{1,32}$/.test(value))
      ? undefined
      : packagedDrivers.includes(value.toLowerCase())
        ? `must be lowercase. Use ${JSON.stringify(value.toLowerCase())}.`
        : `is not an OpenNebula driver. Use "kvm", "qemu" or "lxc", or declare a custom driver in \`settings\` (${configKey}).`;
}

/** Validates `hypervisors` and applies their defaults. If the list is omitted, hosts are not managed. */
export function resolveHypervisors(
  problems: Problems,
  hypervisors: pulumi.Input<readonly Hypervisor[]> | undefined,
  declared = { im: false, vm: false },
): pulumi.Input<HypervisorSettings[]> | undefined {
  if (hypervisors === undefined) return undefined;
  // Hosts are validated against each other, so wait for all if any name, SSH port or cluster is an Output.
  const hosts: pulumi.Input<readonly KnownHypervisor[]> = areKnown(hypervisors)
    ? hypervisors
    : pulumi.output(hypervisors);
  return checkWhenKnown(problems, hosts, (listProblems, knownHosts) =>
    checkHosts(listProblems, knownHosts, declared),
  );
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
  const defaults = {
    imDriver: "kvm",
    vmDriver: "kvm",
    cluster: "default",
    sshPort: defaultSshPort,
  };
  return hypervisors.map((hypervisor, index) => {
    const path = `hypervisors[${index}]`;
    const earlierHosts = hypervisors.slice(0, index);
    checkDuplicateHost(problems, path, hypervisor, earlierHosts);
    const { powerControl } = hypervisor;
    checkSharedFencingDevice(problems, `${path}.powerControl`, powerControl, earlierHosts);
    const control = powerControl && {
      powerControl: resolvePowerControl(problems, `${path}.powerControl`, powerControl),
    };
    return checkFields(
      problems,
      path,
      { ...defaults, ...hypervisor, ...control },
      {
        imDriver: createDriverRule(declared.im, "IM_MAD of /etc/one/monitord.conf"),
        vmDriver: createDriverRule(declared.vm, "VM_MAD of /etc/one/oned.conf"),
        name: hostNameRule,
        cluster: clusterNameRule,
        address: { rule: hypervisorAddressRule, isAddress: true },
        sshPort: portRule,
        sshHostKey: publicKeyRule,
      },
    );
  });
}

// Rejects host names that differ only in case, which OpenNebula would treat as two hosts for one server.
function checkDuplicateHost(
  problems: Problems,
  path: string,
  hypervisor: KnownHypervisor,
  earlierHosts: readonly KnownHypervisor[],
): void {
  const { name, address } = hypervisor;
  const sameName = earlierHosts.find(
    (other) => normalizeDeviceAddress(other.name) === normalizeDeviceAddress(name),
  );
  if (sameName !== undefined) {
    const violation =
      sameName.name === name
        ? "is listed twice. List each host once."
        : `is the same host as ${JSON.stringify(sameName.name)}, because host names are case-insensitive. List each host once.`;
    problems.add(`${path}.name`, name, violation, "Duplicate");
    return;
  }
  const endpoint = getSshEndpoint(hypervisor);
  const sameEndpoint = earlierHosts.find(
    (other) => endpoint !== undefined && getSshEndpoint(other) === endpoint,
  );
  if (sameEndpoint === undefined) return;
  const violation = `points to the same server as ${JSON.stringify(sameEndpoint.name)}. Give each host a unique address.`;
  if (address === undefined) problems.add(`${path}.name`, name, violation, "Duplicate");
  else problems.add(`${path}.address`, address, violation, "Duplicate");
}

// Rejects a fencing device that two hosts share, because fencing one would power off the other instead.
function checkSharedFencingDevice(
  problems: Problems,
  path: string,
  control: PowerControl | undefined,
  earlierHosts: readonly KnownHypervisor[],
): void {
  if (control === undefined) return;
  const duplicate = earlierHosts.find(
    ({ powerControl }) => powerControl !== undefined && isSameServer(powerControl, control),
  );
  if (duplicate === undefined) return;
  const violation = `controls the same server as the fencing device of ${JSON.stringify(duplicate.name)}. Give each host a unique address, \`system\` or plug.`;
  problems.addWithoutValue(path, violation, "Duplicate");
}

/** Returns the SSH address and port of a host, or undefined if the address is an unresolved Output. */
function getSshEndpoint({
  name,
  address = name,
  sshPort = defaultSshPort,
}: KnownHypervisor): string | undefined {
  return typeof address === "string" ? `${normalizeDeviceAddress(address)} ${sshPort}` : undefined;
}
