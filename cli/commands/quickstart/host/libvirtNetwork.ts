import { shell } from "../../../../components/util";
import type { Host } from "./host";

/** The network of libvirt, as `virsh` describes it. */
export interface LibvirtNetwork {
  readonly bridge: string;
  /** Address of the hypervisor in it. */
  readonly gateway: string;
}

/** What the stack's file says of it. */
export interface ChosenNetwork {
  readonly name: string;
  /** Whether this command has started it. */
  readonly isStarted: boolean;
}

type Remember = (chosen: ChosenNetwork) => Promise<void>;

const own = "opennebula";
// libvirt changes a network only if it is defined again with the same number.
const ownNumber = "1003cc17-1d53-4833-b111-073e1fd416ac";
const packaged = "default";

/**
 * Finds or starts a network of libvirt for the virtual machine. `remember` hears of it before it starts. This makes one of its own
 * where libvirt's has machines of others, whose addresses it would give away, or can't start: in a machine that libvirt runs itself,
 * the addresses are taken.
 */
export async function startNetwork(
  host: Host,
  former: ChosenNetwork | undefined,
  remember: Remember,
): Promise<LibvirtNetwork> {
  const name = await chooseNetwork(host, former, remember);
  // A network that was running already may not start after a reboot.
  await host.asRoot("virsh", "net-autostart", name);
  return described(host, name);
}

async function chooseNetwork(
  host: Host,
  former: ChosenNetwork | undefined,
  remember: Remember,
): Promise<string> {
  const active = await activeNetworks(host);
  if (former && active.includes(former.name)) return former.name;
  // OpenNebula's network may refer to its bridge already.
  if (former?.name === own) {
    return started(host, own, remember).catch(() => startedOwn(host, remember));
  }
  if (!active.includes(packaged)) {
    return started(host, packaged, remember).catch(() => startedOwn(host, remember));
  }
  const { bridge } = await described(host, packaged);
  if (host.linksIn(bridge).length > 0) return startedOwn(host, remember);
  await remember({ name: packaged, isStarted: false });
  return packaged;
}

/** Ends a network that this command has started, unless others use it. */
export async function endNetwork(host: Host, { name, isStarted }: ChosenNetwork): Promise<void> {
  if (!isStarted) return;
  if ((await activeNetworks(host)).includes(name)) {
    const { bridge } = await described(host, name);
    if (host.linksIn(bridge).length > 0) return;
    await host.asRoot("virsh", "net-destroy", name);
  }
  const words = name === own ? ["net-undefine"] : ["net-autostart", "--disable"];
  await host.asRoot("virsh", ...words, name);
}

async function activeNetworks(host: Host): Promise<string[]> {
  return (await host.asRoot("virsh", "net-list", "--name")).split(/\s+/);
}

async function started(host: Host, name: string, remember: Remember): Promise<string> {
  await host.asRoot("virsh", "net-info", name);
  await remember({ name, isStarted: true });
  await host.asRoot("virsh", "net-start", name);
  return name;
}

async function startedOwn(host: Host, remember: Remember): Promise<string> {
  const base = freeRange(await host.shell.output("ip", "-4", "route"));
  const define = (dns: string): Promise<string> => {
    const xml = `<network><name>${own}</name><uuid>${ownNumber}</uuid><forward mode='nat'/><dns enable='${dns}'/><ip address='${base}.1' prefix='24'/></network>`;
    return host.asRoot("bash", "-ec", 'virsh net-define /dev/stdin <<<"$1"', "bash", xml);
  };
  await define("yes");
  return started(host, own, remember).catch(async () => {
    // Another server for names may have port 53 of all addresses. It answers here as well.
    await define("no");
    return started(host, own, remember);
  });
}

/** The first numbers of 256 addresses for which this machine has no route. */
export function freeRange(routes: string): string {
  const all = Array.from({ length: 100 }, (_, index) => `192.168.${123 + index}`);
  return all.find((base) => !routes.includes(`${base}.`)) ?? "10.122.122";
}

async function described(host: Host, name: string): Promise<LibvirtNetwork> {
  return readNetwork(await host.asRoot("virsh", "net-dumpxml", name), name);
}

/** Reads the answer of `virsh net-dumpxml`. */
export function readNetwork(xml: string, name = packaged): LibvirtNetwork {
  const [, bridge] = /<bridge name=['"]([^'"]+)/.exec(xml) ?? [];
  const [, gateway] = /<ip address=['"]([0-9.]+)/.exec(xml) ?? [];
  if (bridge !== undefined && gateway !== undefined) return { bridge, gateway };
  throw new Error(
    `libvirt's network \`${name}\` has no bridge with an IPv4 address; \`${shell`virsh net-edit ${name}`}\` helps.`,
  );
}
