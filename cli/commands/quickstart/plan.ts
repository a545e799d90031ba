import { formatKubeContext } from "../../../components/kubeClient";
import { getNodeAddress } from "../../lib/kubernetes/nodes";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import { UsageError } from "../../lib/util/errors";
import { getPlainString } from "../../lib/util/serialized";
import type { LocalCluster } from "./cluster";
import type { Host } from "./host/host";
import { k3sRanges } from "./host/k3s";
import { checkOptions, type QuickstartOptions } from "./host/requirements";
import { inspectSshServer, readUserKeys } from "./host/ssh";
import { getSetting, nameKey } from "./inputs";
import {
  checkImage,
  checkPlatform,
  type Facts,
  gatherFacts,
  listDownloadWarnings,
  listHostWarnings,
  type Target,
} from "./prerequisites";
import { StackSettings } from "./stack";

/** The installation plan that `quickstart` creates before it changes anything on the host. */
export interface QuickstartPlan extends Target {
  /** Description of the planned changes, which the user confirms. */
  readonly text: string;
  /** Ports of this host's SSH server. */
  readonly sshPorts: readonly number[];
}

/** Inspects this host without changing it. Rejects with all problems that would make a later step fail. */
export async function createPlan(
  options: QuickstartOptions,
  host: Host,
  context: CommandContext,
): Promise<QuickstartPlan> {
  const facts = await gatherFacts(options, host, context);
  const { inputs, config, cluster, address } = facts;
  const ssh = await inspectSshServer(host, {
    user: getPlainString(inputs.enrolment?.login?.user) ?? "root",
    address,
    podRange: findPodRange(cluster),
  });
  const problems = [
    ...checkOptions(options, getSetting(config, nameKey) ?? options.stack),
    ...(await checkPlatform(facts)),
    ...ssh.problems,
    ...(await checkImage(facts)),
  ];
  if (problems.length > 0) {
    throw new UsageError(
      "PreflightFailed",
      `Nothing was changed. Fix this, then try again:\n${formatBullets(problems)}`,
    );
  }
  // Skip the stack's ownership check while the k3s that `quickstart` installed is down: it needs the cluster ID.
  if (cluster !== undefined || !facts.hasManagedK3s) {
    await StackSettings.checkOwnership(options.stack, cluster, context);
  }
  const warnings = [...(await listHostWarnings(facts)), ...(await listDownloadWarnings(facts))];
  const text =
    formatPlan(facts) + (warnings.length > 0 ? `\nWarnings:\n${formatBullets(warnings)}` : "");
  return { ...facts, text, sshPorts: ssh.ports };
}

/** Returns the IPv4 range of this node's pods. Some network plugins don't record it in the node. */
function findPodRange(cluster: LocalCluster | undefined): string {
  if (cluster === undefined) return k3sRanges[0];
  const range = cluster.node.spec?.podCIDR ?? "";
  return range.includes(".") ? range : "0.0.0.0/0";
}

function formatPlan({ address, system, driver, cluster, version, user }: Facts): string {
  const base = cluster === undefined ? "k3s" : `in ${formatKubeContext(cluster.login)}`;
  const { needsKey, identityFile } = readUserKeys(user);
  const hasMoved = cluster !== undefined && getNodeAddress(cluster.node) !== address;
  return [
    `This host (${address}, ${system}, ${driver === "kvm" ? "KVM" : "no KVM"}) becomes a small cloud:`,
    `${base}, OpenNebula ${version}, libvirt, and one VM.`,
    "root's authorized_keys gets a key, with which `up` manages this host.",
    `The VM accepts the SSH keys of ${user.name}${needsKey ? `, and a new key in ${identityFile}` : ""}.`,
    ...(hasMoved ? ["k3s restarts, because the address of this host has changed."] : []),
  ].join("\n  ");
}

function formatBullets(messages: readonly string[]): string {
  return messages.map((message) => `  - ${message}`).join("\n");
}
