import { BlockList, isIPv4 } from "node:net";
import { sunstonePath } from "../../../components/daemons";
import { shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { formatSunstoneLogin, readAdminPassword } from "../../lib/frontend/login";
import { getNodeAddress } from "../../lib/kubernetes/nodes";
import { succeeds } from "../../lib/util/timeouts";
import type { QuickstartContext } from "./context";
import { readUserKeys } from "./host/ssh";
import { type FirstVm, vmName } from "./vm/firstVm";

const sunstonePort = 2616;

/** How the user reaches this host and the cloud on it. */
export interface AccessDetails {
  readonly vm: FirstVm;
  /** True if known_hosts has an entry for the VM's address, such as from a VM that was deleted. */
  readonly isAddressKnown: boolean;
  readonly identityFile: string;
  readonly user: string;
  readonly hostAddress: string;
  readonly sshPort: number;
  /** The `SSH_CONNECTION` variable: the client's address and port, then the server's. */
  readonly connection: string | undefined;
  readonly serviceAddress: string;
  readonly password: string;
}

/** Returns the summary that `quickstart` prints at the end: the URLs and how to log in. */
export async function buildSummary(context: QuickstartContext): Promise<string> {
  const { api, vm, options, plan, host } = context;
  const service = await api.find(await context.getObjectRef("v1", "Service"));
  const statefulSet = await api.find(await context.getObjectRef("apps/v1", "StatefulSet"));
  const knownHosts = `${plan.user.home}/.ssh/known_hosts`;
  const access = formatAccess({
    vm,
    // ssh-keygen also finds hashed entries, and fails if there is no entry.
    isAddressKnown: await succeeds(
      host.shell.output("ssh-keygen", "-F", vm.address, "-f", knownHosts),
    ),
    identityFile: readUserKeys(plan.user).identityFile,
    user: plan.user.name,
    hostAddress: getNodeAddress(context.cluster.node) ?? "",
    sshPort: plan.sshPorts[0] ?? 22,
    connection: context.cli.execOptions.env["SSH_CONNECTION"],
    serviceAddress: service?.spec?.clusterIP ?? "",
    password: await readAdminPassword(api, statefulSet ?? {}),
  });
  const file = `Pulumi.${options.stack}.yaml`;
  return `\nYour cloud is ${file}: change it, then run \`${commandName} up\`.\n\n${access}`;
}

/** Formats the addresses, passwords and `ssh` commands. The last line logs in to the VM from this host. */
export function formatAccess(access: AccessDetails): string {
  const { vm, serviceAddress } = access;
  const { login, port, note } = locateHost(access);
  const portOption = port === 22 ? [] : ["-p", String(port)];
  const forward = `${sunstonePort}:${serviceAddress}:${sunstonePort}`;
  const jump = port === 22 ? login : `${login}:${port}`;
  const alias = access.isAddressKnown
    ? ["-o", `HostKeyAlias=${vmName}-${vm.uuid.slice(0, 8)}`]
    : [];
  const target = [...alias, `root@${vm.address}`];
  const restart = `${commandName} one onevm`;
  return [
    formatSunstoneLogin(
      `http://${serviceAddress}:${sunstonePort}${sunstonePath}`,
      access.password,
    ) + `VM         ${vmName}, ${vm.address}`,
    vm.needsRestart &&
      `The VM's new SSH keys apply after \`${restart} poweroff ${vmName}\` and \`${restart} resume ${vmName}\`.`,
    !vm.isAppliance &&
      "Your disk image accepts the SSH keys only if it has OpenNebula's contextualization package.",
    `\nFrom your workstation${note}:`,
    `  ${shell`ssh ${[...portOption, "-L", forward, login]}`}   # then open http://localhost:${sunstonePort}${sunstonePath}`,
    `  ${shell`ssh -J ${[jump, ...target]}`}`,
    "From this host:",
    `  ${shell`ssh -i ${[access.identityFile, ...target]}`}\n`,
  ]
    .filter((line) => line !== false)
    .join("\n");
}

/** Returns the SSH destination with which a workstation reaches this host, which may be behind NAT. */
function locateHost(access: AccessDetails): { login: string; port: number; note: string } {
  const [client = "", , server = "", serverPort] = (access.connection ?? "").split(" ");
  const isRemote = isIPv4(server) && !server.startsWith("127.");
  const address = isRemote ? server : access.hostAddress;
  const port = isRemote ? Number(serverPort) : access.sshPort;
  const login = `${access.user}@${address}`;
  if (!isPrivate(address)) return { login, port, note: "" };
  if (isRemote && !isPrivate(client)) {
    const note =
      " (this host is behind NAT: replace PUBLIC_ADDRESS with the address that you use for SSH)";
    return { login: `${access.user}@PUBLIC_ADDRESS`, port, note };
  }
  const note = ` (behind NAT, replace ${address} with the address that you use for SSH)`;
  return { login, port, note };
}

function isPrivate(address: string): boolean {
  const ranges = new BlockList();
  ranges.addSubnet("10.0.0.0", 8);
  ranges.addSubnet("100.64.0.0", 10);
  ranges.addSubnet("172.16.0.0", 12);
  ranges.addSubnet("192.168.0.0", 16);
  return isIPv4(address) && ranges.check(address);
}
