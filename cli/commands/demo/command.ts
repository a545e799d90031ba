import { once } from "node:events";
import { versionRule } from "../../../components/image";
import {
  resolveKubeContext,
  type KubeContext,
  formatKubeContext,
  NoClusterError,
} from "../../../components/kubeClient";
import { shell, recommendedVersion } from "../../../components/util";
import { formatHelp, commandName, parseCommandArguments } from "../../lib/args/parser";
import { flag, imageOption, option } from "../../lib/args/spec";
import { formatSunstoneLogin, forwardSunstone } from "../../lib/frontend/login";
import { listWorkloadNamespaces } from "../../lib/frontend/workloads";
import { findDockerProblem } from "../../lib/images/docker";
import { KubeApi } from "../../lib/kubernetes/client";
import type { ExecOptions } from "../../lib/pulumi/cli/runner";
import { ProcessRunner } from "../../lib/pulumi/cli/subprocess";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { provideFrontEndImage } from "../../lib/temporary/image";
import { getErrorMessage, UsageError } from "../../lib/util/errors";
import { formatList } from "../../lib/util/format";
import { withHeartbeat } from "../../lib/util/timeouts";
import { isCreated, DemoClusterStore, checkNotBeingCreated, getDeleteArgs } from "./cluster";
import { DemoFrontEnd, namespace } from "./frontEnd";

const spec = {
  name: "demo",
  description: `Run OpenNebula with 100 simulated hosts and several hundred VMs, in the namespace ${namespace} of the current cluster.
Without a cluster, the command creates one with kind, k3d or minikube.`,
  example: "",
  options: {
    delete: flag("delete the demo, and the cluster if the demo created it"),
    context: option("NAME", "kubeconfig context (default: the current one)"),
    image: imageOption,
    registry: option(
      "REGISTRY",
      "registry for a built image; not needed for kind, k3d, minikube or Docker Desktop",
    ),
    opennebula: option("VERSION", `OpenNebula version (default: ${recommendedVersion})`),
  },
} as const;

/** Timeout for the front-end to start. It is long enough to pull the image over a slow connection. */
const startTimeoutSeconds = 900;

export async function runDemo(
  args: readonly string[],
  cli: CommandContext,
): Promise<CommandResult> {
  const flags = parseCommandArguments(spec, args);
  if (flags.help) return { text: formatHelp(spec), code: 0 };
  const clusters = new DemoClusterStore(cli.execOptions.env);
  if (flags.delete) return { text: await deleteDemo(flags.context, clusters, cli), code: 0 };
  const { image, registry, opennebula } = flags;
  const version = opennebula ?? recommendedVersion;
  const problem = versionRule(version);
  if (problem !== undefined) {
    throw new UsageError("InvalidVersion", `--opennebula: "${version}" ${problem}`);
  }
  const login = await ensureCluster(flags.context, clusters, cli);
  const frontEnd = await connect(login, cli);
  await frontEnd.checkSameRelease({ version: opennebula, image });
  const password = await frontEnd.deploy(version, async () => {
    if (image !== undefined) return { image: { reference: image } };
    // If the user isn't allowed to list nodes, still try to load the image into the cluster.
    const nodes = await frontEnd.api.list("v1", "Node").catch(() => []);
    const target = { login, nodes, registry };
    const { reference: _, ...args } = await provideFrontEndImage(version, target, cli);
    return args;
  });
  const startedAt = Date.now();
  const pod = await frontEnd.waitUntilStarted(startTimeoutSeconds);
  const sunstone = await forwardSunstone(frontEnd.api, pod);
  cli.log(
    `\n${formatSunstoneLogin(sunstone.address, password)}\n` +
      `Ready after ${Math.round((Date.now() - startedAt) / 1000)} s. Press Ctrl+C to close the port-forward to Sunstone. Run this command again to reopen it.`,
  );
  frontEnd.populate().then(
    ({ hosts, vms }) => {
      cli.log(`Created ${hosts} simulated hosts and ${vms} VMs.`);
    },
    (error: unknown) => {
      cli.log(getErrorMessage(error));
    },
  );
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- `process` is an EventEmitter, but typed as an interface.
  await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
  sunstone.close();
  const text = `\nThe demo keeps running. Delete it with ${commandName} demo --delete.\n`;
  return { text, code: 0 };
}

/** Returns the user's cluster, or creates a local one if there is none. */
async function ensureCluster(
  context: string | undefined,
  clusters: DemoClusterStore,
  { execOptions, log }: CommandContext,
): Promise<KubeContext> {
  const previous = context === undefined ? clusters.existing : undefined;
  if (previous !== undefined) {
    checkNotBeingCreated(previous);
    if (isCreated(previous) && (await clusters.exists(previous))) {
      return resolveKubeContext(previous, execOptions);
    }
    // Clean up the previous demo cluster: its creation was interrupted, or the user has deleted it.
    await clusters.remove(previous);
  }
  try {
    return resolveKubeContext({ context }, execOptions);
  } catch (error) {
    const { installedTool } = clusters;
    if (context !== undefined || !(error instanceof NoClusterError)) throw error;
    if (installedTool === undefined) {
      throw new UsageError(
        "NoCluster",
        "No cluster was found. Install kind (https://kind.sigs.k8s.io), k3d or minikube, with which this command creates one. Or enable Kubernetes in Docker Desktop, or select your cluster with --context.",
      );
    }
    log(`No cluster was found. Creating a local one with ${installedTool}.`);
    const cluster = await withHeartbeat(clusters.create(installedTool), (seconds) => {
      log(
        `  ${installedTool} has been running for ${seconds} s (its first run downloads a node image)`,
      );
    }).catch((failure: unknown) => explainClusterFailure(failure, execOptions));
    return resolveKubeContext(cluster, execOptions);
  }
}

/** Appends any Docker problem to the error. Checked only after a failure, as kind and minikube may not need Docker. */
async function explainClusterFailure(error: unknown, execOptions: ExecOptions): Promise<never> {
  const problem = await findDockerProblem(new ProcessRunner(execOptions), execOptions.env);
  if (problem === undefined) throw error;
  throw new Error(`${getErrorMessage(error)}\n${problem}`, { cause: error });
}

async function connect(
  login: KubeContext,
  { log }: Pick<CommandContext, "log">,
  hint = "choose another cluster with --context",
): Promise<DemoFrontEnd> {
  log(`${formatKubeContext(login)}, namespace ${namespace}`);
  const api = await KubeApi.open(login);
  try {
    await api.version();
  } catch (error) {
    throw new Error(
      `${formatKubeContext(login)} is unreachable (${getErrorMessage(error)}). Start it, or ${hint}.`,
      { cause: error },
    );
  }
  return new DemoFrontEnd(api, log);
}

async function deleteDemo(
  context: string | undefined,
  clusters: DemoClusterStore,
  cli: CommandContext,
): Promise<string> {
  const { existing } = clusters;
  if (context !== undefined || existing === undefined) {
    const frontEnd = await connect(resolveKubeContext({ context }, cli.execOptions), cli);
    return (await frontEnd.remove(300))
      ? "Deleted the demo.\n"
      : "There is no demo in this cluster.\n";
  }
  checkNotBeingCreated(existing);
  if (isCreated(existing) && (await clusters.exists(existing))) {
    const command = shell`${[existing.tool, ...getDeleteArgs(existing)]}`;
    const login = resolveKubeContext(existing, cli.execOptions);
    const frontEnd = await connect(login, cli, `delete it with ${command}`);
    const others = await listWorkloadNamespaces(frontEnd.api, namespace);
    if (others.length > 0) {
      await frontEnd.remove(300);
      return `Deleted the demo. Its cluster is kept, because other workloads use it (${formatList(others)}). Delete the cluster with ${command}.\n`;
    }
    await frontEnd.checkNoOtherWorkloads();
  }
  await clusters.remove(existing);
  return `Deleted the demo and its ${existing.tool} cluster.\n`;
}
