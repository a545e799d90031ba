import { once } from "node:events";
import { versionRule } from "../../../components/image";
import { shell } from "../../../components/util";
import { flag, imageOption, option } from "../../lib/args/commandSpec";
import { usageOf } from "../../lib/args/help";
import { commandName, readArguments } from "../../lib/args/parse";
import { otherTenants } from "../../lib/frontend/foreignWorkloads";
import { loginText, openSunstone } from "../../lib/frontend/sunstonePortForward";
import { findDockerProblem } from "../../lib/images/dockerAccess";
import { findLogin, type Login, loginName, NoCluster } from "../../lib/kubernetes/auth/kubeconfig";
import { Api } from "../../lib/kubernetes/client";
import { Shell } from "../../lib/pulumi/cli/subprocess";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { imageFor } from "../../lib/simulation/frontEndImage";
import { errorText, UsageError } from "../../lib/util/errors";
import { telling } from "../../lib/util/heartbeat";
import { enumerated } from "../../lib/util/text";
import { DemoFrontEnd, namespace } from "./frontEnd";
import { isWhole, MadeClusters, refuseUnfinished, removal } from "./localCluster";

const declaration = {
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
    opennebula: option("VERSION", "OpenNebula version (default: 7.4)"),
  },
} as const;

/** Long enough to pull the image over a slow connection. */
const startTimeoutSeconds = 900;

/** Runs the `demo` command. */
export async function demo(args: readonly string[], tools: Tools): Promise<Answer> {
  const flags = readArguments(declaration, args, tools.place.env);
  if (flags.help) return { text: usageOf(declaration), code: 0 };
  const clusters = new MadeClusters(tools.place.env);
  if (flags.delete) return { text: await deleteDemo(flags.context, clusters, tools), code: 0 };
  const { image, registry, opennebula } = flags;
  const version = opennebula ?? "7.4";
  const problem = versionRule(version);
  if (problem !== undefined) {
    throw new UsageError("InvalidVersion", `--opennebula: "${version}" ${problem}`);
  }
  const login = await ensureCluster(flags.context, clusters, tools);
  const frontEnd = await connect(login, tools);
  await frontEnd.refuseOther({ version: opennebula, image });
  const password = await frontEnd.deploy(version, async () => {
    if (image !== undefined) return { image: { reference: image } };
    // Without permission to list nodes, try to deliver the image anyway.
    const nodes = await frontEnd.api.list("v1", "Node").catch(() => []);
    const { reference: _, ...args } = await imageFor(version, { login, nodes, registry }, tools);
    return args;
  });
  const startedAt = Date.now();
  const pod = await frontEnd.started(startTimeoutSeconds);
  const sunstone = await openSunstone(frontEnd.api, pod);
  tools.say(
    `\n${loginText(sunstone.address, password)}\n` +
      `Ready after ${Math.round((Date.now() - startedAt) / 1000)} s. Press Ctrl+C to close the port-forward to Sunstone. Run this command again to reopen it.`,
  );
  frontEnd.fill().then(
    ({ hosts, machines }) => {
      tools.say(`Created ${hosts} simulated hosts and ${machines} VMs.`);
    },
    (error: unknown) => {
      tools.say(errorText(error));
    },
  );
  await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
  sunstone.close();
  return {
    text: `\nThe demo keeps running. Delete it with ${commandName} demo --delete.\n`,
    code: 0,
  };
}

/** Returns the user's cluster, or creates a local one if there is none. */
async function ensureCluster(
  context: string | undefined,
  clusters: MadeClusters,
  { place, say }: Tools,
): Promise<Login> {
  const previous = context === undefined ? clusters.existing : undefined;
  if (previous !== undefined) {
    refuseUnfinished(previous);
    if (isWhole(previous) && (await clusters.isThere(previous))) return findLogin(previous, place);
    // Its creation was interrupted, or the user has deleted the cluster.
    await clusters.remove(previous);
  }
  try {
    return findLogin({ context }, place);
  } catch (error) {
    const { maker } = clusters;
    if (context !== undefined || !(error instanceof NoCluster)) throw error;
    if (maker === undefined) {
      throw new UsageError(
        "NoCluster",
        "No cluster was found. Install kind (https://kind.sigs.k8s.io), k3d or minikube, with which this command creates one. Or enable Kubernetes in Docker Desktop, or select your cluster with --context.",
      );
    }
    say(`No cluster was found. Creating a local one with ${maker}.`);
    const cluster = await telling(clusters.make(maker), (seconds) => {
      say(`  ${maker} has been running for ${seconds} s (its first run downloads a node image)`);
    }).catch((failure: unknown) => explainClusterFailure(failure, place));
    return findLogin(cluster, place);
  }
}

/** Adds the state of Docker to the error. Docker isn't checked first, because kind and minikube can also run without it. */
async function explainClusterFailure(error: unknown, place: Tools["place"]): Promise<never> {
  const problem = await findDockerProblem(new Shell(place), place.env);
  if (problem === undefined) throw error;
  throw new Error(`${errorText(error)}\n${problem}`, { cause: error });
}

async function connect(
  login: Login,
  { say }: Pick<Tools, "say">,
  hint = "choose another cluster with --context",
): Promise<DemoFrontEnd> {
  say(`${loginName(login)}, namespace ${namespace}`);
  const api = await Api.open(login);
  try {
    await api.version();
  } catch (error) {
    throw new Error(
      `${loginName(login)} is unreachable (${errorText(error)}). Start it, or ${hint}.`,
      { cause: error },
    );
  }
  return new DemoFrontEnd(api, say);
}

async function deleteDemo(
  context: string | undefined,
  clusters: MadeClusters,
  tools: Tools,
): Promise<string> {
  const { existing } = clusters;
  if (context !== undefined || existing === undefined) {
    const frontEnd = await connect(findLogin({ context }, tools.place), tools);
    return (await frontEnd.remove(300))
      ? "Deleted the demo.\n"
      : "There is no demo in this cluster.\n";
  }
  refuseUnfinished(existing);
  if (isWhole(existing) && (await clusters.isThere(existing))) {
    const command = shell`${[existing.maker, ...removal(existing)]}`;
    const frontEnd = await connect(
      findLogin(existing, tools.place),
      tools,
      `delete it with ${command}`,
    );
    const others = await otherTenants(frontEnd.api, namespace);
    if (others.length > 0) {
      await frontEnd.remove(300);
      return `Deleted the demo. Its cluster is kept, because other workloads use it (${enumerated(others)}). Delete the cluster with ${command}.\n`;
    }
    await frontEnd.refuseShared();
  }
  await clusters.remove(existing);
  return `Deleted the demo and its ${existing.maker} cluster.\n`;
}
