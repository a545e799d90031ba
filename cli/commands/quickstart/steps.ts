import { createReadStream, statSync } from "node:fs";
import { PassThrough } from "node:stream";
import { findPublishedImage } from "../../../components/image";
import { getProxyUrl } from "../../../components/kubeClient";
import { commandName } from "../../lib/args/parser";
import { readProxy } from "../../lib/images/proxy";
import { getNodeAddress, isLocalAddress } from "../../lib/kubernetes/nodes";
import { getLabel } from "../../lib/kubernetes/objects";
import { TextSink } from "../../lib/kubernetes/streams";
import { readLocks } from "../../lib/pulumi/state/locks";
import { getErrorMessage } from "../../lib/util/errors";
import { withHeartbeat, succeeds, pollUntil } from "../../lib/util/timeouts";
import { waitForCluster } from "./cluster";
import type { QuickstartContext } from "./context";
import { planHypervisorUpdate, refreshNodeAddress } from "./host/address";
import { checkFirewall } from "./host/firewall";
import { installK3s } from "./host/k3s";
import { allowForwarding, startNetwork } from "./host/network";
import { configureAptProxy, installPackages } from "./host/packages";
import { addAuthorizedKey, ensureUserKeys, hasAuthorizedKey, readHostKey } from "./host/ssh";
import {
  isLocalBuild,
  needsImage,
  pinLocalBuild,
  ensureFrontEndImage,
  selectRecipient,
} from "./image";
import { getConfigKey, getHypervisorKey, nameKey, stateKeys } from "./inputs";
import { chooseHypervisorName } from "./stack";
import { runSubcommand, waitForLock } from "./subcommand";
import { OneClient } from "./vm/client";
import { ensureFirstVm } from "./vm/firstVm";
import type { XmlElement } from "./vm/xml";

/** An installation step. After an interruption, only the steps that aren't done yet run again. */
interface Step {
  readonly name: string;
  readonly isDone: (context: QuickstartContext) => boolean | Promise<boolean>;
  readonly run: (context: QuickstartContext) => Promise<void>;
}

const steps: readonly Step[] = [
  {
    name: "k3s",
    isDone: ({ hasCluster }) => hasCluster,
    run: async (context) => {
      await installK3s(context.host);
      context.cluster = await waitForCluster(context.cli.execOptions);
    },
  },
  {
    name: "node address",
    isDone: ({ cluster }) => isLocalAddress(getNodeAddress(cluster.node)),
    run: async (context) => {
      const { cluster, host, cli } = context;
      context.cluster = await refreshNodeAddress(cluster, host, cli.execOptions);
    },
  },
  {
    name: "front-end image",
    isDone: async (context) => {
      const { inputs, reference } = await context.openSettings();
      const { image } = context.options;
      if (image !== undefined) return reference === image;
      return !(await needsImage(inputs, context.cluster, context.host));
    },
    run: async (context) => {
      const { options, cluster, host, cli, plan } = context;
      const settings = await context.openSettings();
      const image = { version: plan.version, current: settings.reference };
      const to = selectRecipient(cluster, options.registry);
      const reference = options.image ?? (await ensureFrontEndImage(image, to, host, cli));
      await settings.write({ [getConfigKey("image.reference")]: reference });
    },
  },
  {
    name: "pod-to-host connections",
    isDone: async (context) => (await context.openSettings()).has(getConfigKey("hypervisors")),
    run: addHypervisor,
  },
  {
    name: "stack configuration",
    isDone: async (context) => Object.keys(await planSettings(context)).length === 0,
    run: async (context) => {
      await pinLocalBuild((await context.openSettings()).reference, context.cluster, context.host);
      await (await context.openSettings()).writePending(await planSettings(context));
    },
  },
  {
    name: "SSH key for this host",
    isDone: async (context) => {
      const line = await (await context.openSettings()).readAuthorizedKey();
      return line !== undefined && hasAuthorizedKey(line, context.host);
    },
    run: async (context) => {
      const settings = await context.openSettings();
      const line = (await settings.readAuthorizedKey()) ?? (await settings.generateKey());
      await addAuthorizedKey(line, context.host);
    },
  },
  {
    name: "front-end and hypervisor",
    isDone: async (context) => {
      const settings = await context.openSettings();
      // Repeat this step if the stack is locked, because a killed `up` leaves a lock and may not have finished.
      if (readLocks(`file://${context.cli.execOptions.cwd}`, context.options.stack).length > 0) {
        return false;
      }
      if (settings.isPending || !(await settings.isDeployed(context.api))) return false;
      // Treat an error as "not done yet", because oned isn't running before the first `up`.
      return findHypervisor(context).then(isMonitored, () => false);
    },
    run: deploy,
  },
  { name: "VM", isDone: () => false, run: startVm },
  { name: "guest OS", isDone: isGuestUp, run: waitForGuest },
];

/** Runs the steps that aren't done yet, and prints how long each took. */
export async function runSteps(context: QuickstartContext): Promise<void> {
  for (const { name, isDone, run } of steps) {
    if (await isDone(context)) continue;
    const startedAt = Date.now();
    await withHeartbeat(run(context), (seconds) => {
      context.cli.log(`  ${name}, ${seconds} s so far`);
    });
    const seconds = Math.round((Date.now() - startedAt) / 1000);
    context.cli.log(`  ${name.padEnd(26)}${String(seconds).padStart(4)} s`);
  }
}

/** Checks that pods reach this host, and then adds it to the stack as the hypervisor. */
async function addHypervisor(context: QuickstartContext): Promise<void> {
  const { cluster, host, plan } = context;
  const settings = await context.openSettings();
  const [sshPort = 22] = plan.sshPorts;
  const image = settings.reference;
  if (image !== undefined) await checkFirewall(cluster, image, host, sshPort);
  const { kubeconfig, context: kubeContext } = cluster.settings;
  const name = chooseHypervisorName();
  const address = getNodeAddress(cluster.node) ?? "";
  await settings.write({
    [nameKey]: settings.name,
    ...(kubeconfig === undefined ? {} : { "kubernetes:kubeconfig": kubeconfig }),
    ...(kubeContext === undefined ? {} : { "kubernetes:context": kubeContext }),
    [stateKeys.localHost]: name,
    [getHypervisorKey(0, "name")]: name,
    [getHypervisorKey(0, "address")]: address,
    [getHypervisorKey(0, "sshHostKey")]: await readHostKey(host, address, sshPort),
    ...(sshPort === 22 ? {} : { [getHypervisorKey(0, "sshPort")]: String(sshPort) }),
    [getHypervisorKey(0, "imDriver")]: plan.driver,
    [getHypervisorKey(0, "vmDriver")]: plan.driver,
  });
}

/** Returns the stack settings that this host currently requires and that the stack doesn't have yet. */
async function planSettings(context: QuickstartContext): Promise<Record<string, string>> {
  const { node } = context.cluster;
  const settings = await context.openSettings();
  const proxy = readProxy(context.cli.execOptions.env)?.setting;
  const exceptions = (proxy?.except ?? []).map(
    (entry, index) => [`${getConfigKey("internetProxy.except")}[${index}]`, entry] as const,
  );
  const isArm = node.status?.nodeInfo?.architecture === "arm64";
  const labels = [
    // Only this node has a locally built image, so Jobs must not run on a node that joins later.
    ...(isLocalBuild(settings.reference) ? ["kubernetes.io/hostname"] : []),
    // Without this selector, the component runs the published image only on amd64 nodes.
    ...(isArm && settings.reference === findPublishedImage(context.plan.version)
      ? ["kubernetes.io/arch"]
      : []),
  ];
  const selector = labels.flatMap((label) => {
    const value = getLabel(node, label);
    return value === undefined
      ? []
      : [[`${getConfigKey("scheduling.nodeSelector")}["${label}"]`, value] as const];
  });
  return {
    ...planHypervisorUpdate(settings, getNodeAddress(node) ?? "", context.plan.sshPorts),
    ...(proxy &&
      settings.planDefault("internetProxy", [
        [getConfigKey("internetProxy.url"), proxy.url],
        ...exceptions,
      ])),
    ...(selector.length > 0 && settings.planDefault("scheduling", selector)),
  };
}

async function deploy(context: QuickstartContext): Promise<void> {
  const { host, cli, options } = context;
  const settings = await context.openSettings();
  await waitForLock(options.stack, cli, () => settings.unlock());
  const usesProxyFor = (url: string) => getProxyUrl(url, cli.execOptions.env) !== undefined;
  await configureAptProxy(host, settings, usesProxyFor);
  // Only `up` can pass `packageLogin` to the host, and installs the packages itself.
  const installation = settings.has(getConfigKey("packageLogin"))
    ? Promise.resolve()
    : installPackages(host, settings);
  const packages = installation.catch((error: unknown) => {
    cli.log(
      `  The hypervisor's packages aren't installed yet, so \`up\` retries: ${getErrorMessage(error)}`,
    );
  });
  // With a proxy, install the packages before `up`, whose apt has no proxy for the distribution's mirrors.
  if (host.usesProxy) await packages;
  await runSubcommand(host, "up", "--stack", options.stack, "--local-state", "--yes");
  await packages;
  await settings.clearPending();
  // Verify that the host is monitored: `up` only warns if it is unreachable, and the VM would silently stay pending.
  const client = new OneClient(context.api, await context.getPodRef());
  if (await client.poll(120, async () => isMonitored(await findHypervisor(context)) || undefined)) {
    return;
  }
  const reason = (await findHypervisor(context))?.text("TEMPLATE/ERROR") || "no error is recorded";
  throw new Error(
    `OpenNebula doesn't monitor the host ${settings.hypervisor ?? ""} (${reason}). Check \`${commandName} status\` and \`journalctl -u ssh\`, then run this again.`,
  );
}

async function findHypervisor(context: QuickstartContext): Promise<XmlElement | undefined> {
  const { hypervisor } = await context.openSettings();
  const hosts = await new OneClient(context.api, await context.getPodRef()).list("host");
  return hosts.find((host) => host.text("NAME") === hypervisor);
}

function isMonitored(host: XmlElement | undefined): boolean {
  return ["1", "2"].includes(host?.text("STATE") ?? "");
}

async function startVm(context: QuickstartContext): Promise<void> {
  const { host, plan } = context;
  const { disk } = context.options;
  const settings = await context.openSettings();
  const network = await startNetwork(host, settings.network, (chosen) =>
    settings.writeNetwork(chosen),
  );
  await allowForwarding(host, network.bridge);
  const { publicKeys } = await ensureUserKeys(host, plan.user);
  const upload = disk === undefined ? undefined : (path: string) => uploadFile(context, disk, path);
  const client = new OneClient(context.api, await context.getPodRef());
  context.vm = await ensureFirstVm(client, { ...plan, network, publicKeys, upload });
}

async function uploadFile(
  context: QuickstartContext,
  source: string,
  target: string,
): Promise<void> {
  const [stdout, stderr] = [new TextSink(), new TextSink()];
  const stdin = createReadStream(source).pipe(new PassThrough());
  // Read exactly the file's size with `head`, because older clusters can't signal the end of stdin.
  const size = String(statSync(source).size);
  const script = 'head -c "$1" >"$2" && [[ $(stat -c %s "$2") == "$1" ]]';
  const command = ["bash", "-c", script, "bash", size, target];
  const pod = await context.getPodRef();
  const code = await context.api.run(pod, "oned", command, { stdin, stdout, stderr });
  if (code === 0) return;
  const reason = stderr.text.trim() || "the copy is incomplete";
  throw new Error(`${source} can't be copied to the front-end (${reason}). Run this again.`);
}

// Returns true if the first VM responds. A user's own disk image may have no SSH server, so a ping is enough.
async function isGuestUp({ host, vm }: QuickstartContext): Promise<boolean> {
  if (await host.answersSsh(vm.address, 22)) return true;
  return !vm.isAppliance && succeeds(host.shell.output("ping", "-c", "1", "-W", "1", vm.address));
}

async function waitForGuest(context: QuickstartContext): Promise<void> {
  const seconds = context.plan.driver === "kvm" ? 180 : 900;
  if (await pollUntil(seconds, 1000, () => isGuestUp(context))) return;
  throw new Error(
    `The VM runs, but doesn't answer at ${context.vm.address} after ${seconds} s. Its console in Sunstone shows why.`,
  );
}
