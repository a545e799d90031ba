import { machine } from "node:os";
import { officialPackages, findPublishedImage } from "../../../components/image";
import { findDockerProblem } from "../../lib/images/docker";
import { readProxy } from "../../lib/images/proxy";
import { getNodeAddress, isLocalAddress } from "../../lib/kubernetes/nodes";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import type { RecordedInputs } from "../../lib/pulumi/componentValues";
import { chooseDelivery } from "../../lib/temporary/image";
import { getErrorMessage, UsageError } from "../../lib/util/errors";
import type { JsonObject } from "../../lib/util/json";
import { getPlainString } from "../../lib/util/serialized";
import { findCluster, type LocalCluster } from "./cluster";
import {
  type Architecture,
  hasKvm,
  type Host,
  parseSupportedDistribution,
  getMissingDiskGiB,
} from "./host/host";
import { isForeignNode, isManagedK3s } from "./host/k3s";
import { findForwardingWarning } from "./host/network";
import { hasPackages } from "./host/packages";
import {
  checkCluster,
  checkK3sRequirements,
  findSystemdProblem,
  type HostNetwork,
  isWsl,
  type QuickstartOptions,
  readHostNetwork,
  tryDownload,
} from "./host/requirements";
import { findUser, type User } from "./host/ssh";
import { needsImage, selectRecipient } from "./image";
import { selectInputs, stateKeys } from "./inputs";
import { readVersion, readStackSettings } from "./stack";

/** The host that becomes the cloud. */
export interface Target {
  readonly architecture: Architecture;
  /** OpenNebula's driver for this CPU. */
  readonly driver: "kvm" | "qemu";
  /** The OpenNebula version of the stack. */
  readonly version: string;
  /** The existing Kubernetes cluster on this host, or undefined if k3s has to be installed. */
  readonly cluster: LocalCluster | undefined;
  readonly user: User;
}

/** What the checks know about the host and the stack. */
export interface Facts extends Target {
  readonly host: Host;
  readonly options: QuickstartOptions;
  readonly env: NodeJS.ProcessEnv;
  /** The contents of the stack configuration file. */
  readonly config: JsonObject;
  readonly inputs: RecordedInputs;
  readonly system: string;
  readonly network: HostNetwork;
  readonly address: string;
  readonly hasManagedK3s: boolean;
}

export async function gatherFacts(
  options: QuickstartOptions,
  host: Host,
  { execOptions }: CommandContext,
): Promise<Facts> {
  const system =
    process.platform === "linux"
      ? parseSupportedDistribution(host.read("/etc/os-release"))
      : undefined;
  const architecture = machine();
  if (system === undefined || (architecture !== "x86_64" && architecture !== "aarch64")) {
    throw new UsageError(
      "UnsupportedPlatform",
      "`quickstart` needs Debian 12 or 13, or Ubuntu 24.04 or 26.04, on x86_64 or aarch64. `demo` shows OpenNebula on any computer with Docker.",
    );
  }
  const config = readStackSettings(execOptions.cwd, options.stack);
  await host.checkRootAccess();
  const cluster = await findCluster(execOptions).catch(async (error: unknown) => {
    // Ignore an unreachable k3s that `quickstart` installed: the last run may have been stopped before k3s was up.
    if (error instanceof UsageError || !(await isManagedK3s(host))) throw error;
    return undefined;
  });
  if (cluster === undefined && (await isForeignNode(host))) {
    throw new UsageError(
      "HostIsForeignNode",
      "This host is already a node of a Kubernetes cluster, but no kubeconfig leads there. Set KUBECONFIG to that cluster's file, or use another host.",
    );
  }
  const network = await readHostNetwork(host);
  const registered = cluster && getNodeAddress(cluster.node);
  return {
    host,
    options,
    env: execOptions.env,
    config,
    inputs: selectInputs(config),
    system,
    architecture,
    cluster,
    network,
    address: (isLocalAddress(registered) ? registered : network.address) ?? "127.0.0.1",
    driver: hasKvm(host, architecture) ? "kvm" : "qemu",
    version: readVersion(execOptions.cwd, options.stack),
    hasManagedK3s: await isManagedK3s(host, cluster),
    user: await findUser(host, execOptions.env),
  };
}

export async function checkPlatform(facts: Facts): Promise<string[]> {
  const { host, cluster, inputs, network, hasManagedK3s } = facts;
  const systemd = cluster === undefined || isWsl(host) ? findSystemdProblem(host) : undefined;
  const gigabytes = inputs.hypervisors !== undefined ? 0 : getMissingDiskGiB();
  const needsDefaultStorage = inputs.storage === undefined;
  return [
    ...(systemd === undefined ? [] : [systemd]),
    ...(gigabytes > 0
      ? [`The file system of /var/lib needs ${gigabytes} GiB more free space.`]
      : []),
    ...(cluster === undefined && !hasManagedK3s ? await checkK3sRequirements(host, network) : []),
    ...(cluster ? await checkCluster(cluster, { hasManagedK3s, needsDefaultStorage }) : []),
  ];
}

/** Checks that the front-end's image can be built and delivered, if it has to be. */
export async function checkImage(facts: Facts): Promise<string[]> {
  const { host, options, inputs, cluster, version } = facts;
  const isPublished = findPublishedImage(version) !== undefined;
  if (options.image !== undefined || isPublished || !(await needsImage(inputs, cluster, host))) {
    return [];
  }
  if (inputs.packageLogin !== undefined) {
    return [
      "`quickstart` builds only Community Edition images. With `packageLogin`, set `image.build` in the stack configuration, or pass --image.",
    ];
  }
  const docker = await findDockerProblem(host.shell, facts.env);
  const problems = docker === undefined ? [] : [`The front-end's image has to be built. ${docker}`];
  try {
    if (cluster) chooseDelivery("opennebula", selectRecipient(cluster, options.registry));
    return problems;
  } catch (error) {
    return [...problems, getErrorMessage(error)];
  }
}

export async function listHostWarnings(facts: Facts): Promise<string[]> {
  const { host, driver, network, address, env, inputs } = facts;
  const proxyProblem = inputs.internetProxy !== undefined ? undefined : readProxy(env)?.problem;
  return [
    driver === "qemu" &&
      "Without KVM, the VM's CPU is emulated, which is slow. Enable virtualization in the firmware, or nested virtualization for a VM.",
    findSystemdProblem(host) !== undefined &&
      "systemd isn't running. Start libvirtd and virtlogd yourself, also after each reboot.",
    network.dynamicAddresses.includes(address) &&
      `The address ${address} comes from DHCP. Reserve it for this host, or run \`quickstart\` again whenever it changes.`,
    proxyProblem !== undefined &&
      `The proxy in your environment ${proxyProblem}, so image builds and pods can't use it. Set \`internetProxy\` to another proxy, or pass --image and --disk.`,
    await findForwardingWarning(host).catch(
      (error: unknown) =>
        `The iptables rules can't be read (${getErrorMessage(error)}), so they may block the VM's network.`,
    ),
  ].filter((warning) => typeof warning === "string");
}

// Unreachable download URLs are only warnings, because apt and the pods may use their own proxy or mirror.
export async function listDownloadWarnings(facts: Facts): Promise<string[]> {
  const { host, options, config, inputs, version, system } = facts;
  if (!host.hasCommand("curl")) return [];
  const repository =
    getPlainString(inputs.enrolment?.packageRepository) ?? officialPackages.packageRepository;
  const release = `${repository.replace(/\/+$/, "")}/${version}/${system.replace(" ", "/")}/dists/stable/Release`;
  const needsAppliance = options.disk === undefined && !(stateKeys.network in config);
  const [packages, marketplace] = await Promise.all([
    hasPackages(host).then((isInstalled) =>
      isInstalled || inputs.packageLogin !== undefined ? undefined : tryDownload(host, release),
    ),
    needsAppliance ? tryDownload(host, "https://marketplace.opennebula.io/appliance") : undefined,
  ]);
  return [
    packages !== undefined &&
      `${release} can't be downloaded (${packages}), so OpenNebula ${version} probably can't be installed on ${system}. Check the internet connection, \`version\` and \`enrolment.packageRepository\`.`,
    marketplace !== undefined &&
      `OpenNebula's marketplace doesn't answer (${marketplace}). If pods can't reach it either, pass a disk image with --disk.`,
  ].filter((warning) => warning !== false);
}
