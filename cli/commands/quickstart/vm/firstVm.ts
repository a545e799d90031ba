import { shell } from "../../../../components/util";
import { commandName } from "../../../lib/args/parser";
import { getErrorMessage } from "../../../lib/util/errors";
import type { Architecture } from "../host/host";
import type { LibvirtNetwork } from "../host/network";
import { ensureImage, imageNames, removeIncompatibleImage, type Upload } from "./appliance";
import { type Attributes, oneadminUserId, type OneClient, readVector } from "./client";
import type { XmlElement } from "./xml";

export const vmName = "first";

const networkName = "private";

export interface VmOptions {
  readonly architecture: Architecture;
  readonly driver: "kvm" | "qemu";
  readonly network: LibvirtNetwork;
  /** SSH public keys that can log in as root. */
  readonly publicKeys: readonly string[];
  /** Uploads the user's disk image. Undefined to use Alpine Linux from the marketplace. */
  readonly upload: Upload | undefined;
}

export interface FirstVm {
  readonly address: string;
  /** UUID of the libvirt domain. It distinguishes this VM from an earlier one with the same address. */
  readonly uuid: string;
  /** True for a marketplace appliance, which is known to run an SSH server and to accept the keys. */
  readonly isAppliance: boolean;
  /** True if the VM was already running when it got its keys. They apply from its next start. */
  readonly needsRestart: boolean;
}

/** Creates whatever the first VM lacks, and returns the VM when it runs. The disks of an existing VM are kept. */
export async function ensureFirstVm(client: OneClient, options: VmOptions): Promise<FirstVm> {
  await authorizeKeys(client, options.publicKeys);
  await registerAutostartHook(client);
  await removeIncompatibleImage(client, options.architecture, vmName);
  const existing = await client.find("vm", vmName);
  if (existing === undefined) await createVm(client, options);
  const id = (existing ?? (await client.find("vm", vmName)))?.text("ID") ?? vmName;
  const needsRestart = await completeVm(
    client,
    await waitUntilRunning(client, id),
    options.publicKeys,
  );
  const vm = await client.show("vm", id);
  return {
    address: vm.text("TEMPLATE/NIC/IP"),
    uuid: vm.text("DEPLOY_ID"),
    isAppliance: vm.text("TEMPLATE/DISK/IMAGE") === imageNames.marketplace,
    needsRestart,
  };
}

/** Adds the keys to oneadmin's `SSH_PUBLIC_KEY`, from which the marketplace's templates take them. */
async function authorizeKeys(client: OneClient, keys: readonly string[]): Promise<void> {
  const current = (await client.show("user", oneadminUserId)).text("TEMPLATE/SSH_PUBLIC_KEY");
  const merged = mergeKeys(current, keys);
  if (merged === current) return;
  const command = ["oneuser", "update", "--append", oneadminUserId];
  await client.runWithTemplate(command, { SSH_PUBLIC_KEY: merged });
}

function mergeKeys(current: string, keys: readonly string[]): string {
  return [current, ...keys.filter((key) => !current.includes(key))].join("\n").trim();
}

/** Registers OpenNebula's hook that resumes a VM with `AUTOSTART` when monitoring finds it off, as after a host reboot. */
async function registerAutostartHook(client: OneClient): Promise<void> {
  const command = "autostart/vm";
  if ((await client.list("hook")).some((hook) => hook.text("TEMPLATE/COMMAND") === command)) return;
  await client.runWithTemplate(["onehook", "create"], {
    NAME: "autostart-vm",
    TYPE: "state",
    RESOURCE: "VM",
    ON: "CUSTOM",
    STATE: "POWEROFF",
    LCM_STATE: "LCM_INIT",
    COMMAND: command,
    ARGUMENTS: "$TEMPLATE",
    ARGUMENTS_STDIN: "yes",
  });
}

async function createVm(client: OneClient, options: VmOptions): Promise<void> {
  const image = await ensureImage(client, options.architecture, options.upload);
  const name = image.text("NAME");
  await ensureNetwork(client, options.network);
  if ((await client.find("template", name)) === undefined) {
    await client.runWithTemplate(["onetemplate", "create"], buildTemplate(image, options));
  }
  await addKeysToTemplates(client);
  const id = (await client.find("template", name))?.text("ID") ?? name;
  const isArmKvm = options.architecture === "aarch64" && options.driver === "kvm";
  await client.runWithTemplate(["onetemplate", "instantiate", "--name", vmName, id], {
    NIC: { NETWORK: networkName, NETWORK_UID: oneadminUserId },
    AUTOSTART: "yes",
    // KVM on ARM can't emulate a CPU model.
    ...(isArmKvm && { CPU_MODEL: { MODEL: "host-passthrough" } }),
  });
}

async function ensureNetwork(
  client: OneClient,
  { bridge, gateway }: LibvirtNetwork,
): Promise<void> {
  if ((await client.find("vnet", networkName)) !== undefined) return;
  const prefix = gateway.replace(/\.\d+$/, "");
  await client.runWithTemplate(["onevnet", "create"], {
    NAME: networkName,
    VN_MAD: "fw",
    BRIDGE: bridge,
    // The bridge belongs to libvirt.
    CONF: "keep_empty_bridge=true",
    FILTER_IP_SPOOFING: "YES",
    FILTER_MAC_SPOOFING: "YES",
    GATEWAY: gateway,
    DNS: gateway,
    NETWORK_ADDRESS: `${prefix}.0`,
    NETWORK_MASK: "255.255.255.0",
    AR: { TYPE: "IP4", IP: `${prefix}.100`, SIZE: "50" },
  });
}

// Firmware settings for ARM VMs, the same as OpenNebula's marketplace driver sets for ARM appliances.
const armFirmware = {
  FIRMWARE: "/usr/share/AAVMF/AAVMF_CODE.fd",
  FIRMWARE_SECURE: "no",
  MACHINE: "virt",
};

function buildTemplate(image: XmlElement, { architecture }: VmOptions): Attributes {
  return {
    NAME: image.text("NAME"),
    CPU: "0.2",
    MEMORY: "256",
    OS: { ARCH: architecture, ...(architecture === "aarch64" && armFirmware) },
    DISK: { IMAGE_ID: image.text("ID") },
    CONTEXT: { NETWORK: "YES" },
    GRAPHICS: { TYPE: "VNC" },
  };
}

/** Gives the VMs of quickstart's templates the user's keys. */
async function addKeysToTemplates(client: OneClient): Promise<void> {
  for (const name of Object.values(imageNames)) {
    const template = await client.find("template", name);
    if (template === undefined) continue;
    const context = readVector(template, "TEMPLATE/CONTEXT");
    if ("SSH_PUBLIC_KEY" in context) continue;
    const changes = { CONTEXT: { ...context, SSH_PUBLIC_KEY: "$USER[SSH_PUBLIC_KEY]" } };
    await client.runWithTemplate(
      ["onetemplate", "update", "--append", template.text("ID")],
      changes,
    );
  }
}

/** Adds the keys and autostart to a VM that lacks them. Returns true if the VM needs a restart for that. */
async function completeVm(
  client: OneClient,
  vm: XmlElement,
  keys: readonly string[],
): Promise<boolean> {
  const id = vm.text("ID");
  if (vm.text("USER_TEMPLATE/AUTOSTART") === "") {
    await client.runWithTemplate(["onevm", "update", "--append", id], { AUTOSTART: "yes" });
  }
  const current = vm.text("TEMPLATE/CONTEXT/SSH_PUBLIC_KEY");
  const merged = mergeKeys(current, keys);
  const hasContext = vm.findAll("TEMPLATE/CONTEXT").length > 0;
  if (!hasContext || merged === current) return false;
  const changes = { CONTEXT: { SSH_PUBLIC_KEY: merged } };
  await client.runWithTemplate(["onevm", "updateconf", "--append", id], changes);
  // Wait, because updating the VM's CONTEXT attribute briefly takes the VM out of the running state.
  await waitUntilRunning(client, id);
  return true;
}

const vmStates = { hold: "2", active: "3", off: ["4", "5", "8", "9"] };
const lcmStates = { running: "3", failed: /^(3[6-9]|4[0-246-9]|50|61)$/ };
const bootTimeoutSeconds = 600;

/** Returns the `onevm` arguments that start a VM, or undefined if it is running or on its way. */
function chooseStartCommand(vm: XmlElement): string[] | undefined {
  const state = vm.text("STATE");
  if (state === vmStates.hold) return ["release"];
  if (vmStates.off.includes(state)) return ["resume"];
  return lcmStates.failed.test(vm.text("LCM_STATE")) ? ["recover", "--retry"] : undefined;
}

async function waitUntilRunning(client: OneClient, id: string): Promise<XmlElement> {
  let attempts = 0;
  let reason = "";
  const fail = (): never => {
    throw new Error(
      `The VM "${vmName}" doesn't start: ${reason}\n\`${commandName} ${shell`one onevm show ${id}`}\` and \`journalctl -u libvirtd\` have the details.`,
    );
  };
  const running = await client.poll(bootTimeoutSeconds, async () => {
    const vm = await client.show("vm", id);
    if (vm.text("STATE") === vmStates.active && vm.text("LCM_STATE") === lcmStates.running) {
      return vm;
    }
    const message = vm.text("USER_TEMPLATE/ERROR") || vm.text("USER_TEMPLATE/SCHED_MESSAGE");
    reason = message || reason || `it isn't running after ${bootTimeoutSeconds} s.`;
    const command = chooseStartCommand(vm);
    if (command === undefined) return undefined;
    if (++attempts > 2) fail();
    // Ignore a failure, because the autostart hook may have resumed the VM first. The next poll checks its state.
    await client
      .run("onevm", ...command, id)
      .catch((error: unknown) => (reason = getErrorMessage(error)));
    return undefined;
  });
  return running ?? fail();
}
