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
import { errorText, Failure } from "../../lib/util/errors";
import { telling } from "../../lib/util/heartbeat";
import { enumerated } from "../../lib/util/text";
import { DemoFrontEnd, namespace } from "./frontEnd";
import { isWhole, MadeClusters, refuseUnfinished, removal } from "./localCluster";

const declaration = {
  verb: "demo",
  does: `Shows OpenNebula with a hundred simulated hypervisors and some hundreds of virtual machines, in the cluster that
kubectl uses. Without a cluster, it makes one with kind, k3d or minikube. All of it is in the namespace ${namespace}.`,
  example: "",
  options: {
    delete: flag("delete the demo, and the cluster if it was made for it"),
    context: option("NAME", "context of the kubeconfig (default: the current one)"),
    image: imageOption,
    registry: option(
      "REGISTRY",
      "push that image there; not needed for a cluster of kind, k3d, minikube or Docker Desktop",
    ),
    opennebula: option("VERSION", "OpenNebula in the image (default: 7.4)"),
  },
} as const;

/** Seconds until it gives up: the image may come over a slow line. */
const patience = 900;

/** Runs the verb `demo`. */
export async function demo(args: readonly string[], tools: Tools): Promise<Answer> {
  const given = readArguments(declaration, args, tools.place.env);
  if (given.help) return { text: usageOf(declaration), code: 0 };
  const made = new MadeClusters(tools.place.env);
  if (given.delete) return { text: await remove(given.context, made, tools), code: 0 };
  const { image, registry, opennebula } = given;
  const version = opennebula ?? "7.4";
  const problem = versionRule(version);
  if (problem !== undefined) throw new Failure(`--opennebula: "${version}" ${problem}`);
  const login = await clusterFor(given.context, made, tools);
  const frontEnd = await open(login, tools);
  await frontEnd.refuseOther({ version: opennebula, image });
  const password = await frontEnd.deploy(version, async () => {
    if (image !== undefined) return { image: { reference: image } };
    // Who may not see the nodes can still try.
    const nodes = await frontEnd.api.list("v1", "Node").catch(() => []);
    const { reference: _, ...args } = await imageFor(version, { login, nodes, registry }, tools);
    return args;
  });
  const began = Date.now();
  const pod = await frontEnd.started(patience);
  const sunstone = await openSunstone(frontEnd.api, pod);
  tools.say(
    `\n${loginText(sunstone.address, password)}\n` +
      `Ready after ${Math.round((Date.now() - began) / 1000)} s. Ctrl+C closes this connection to Sunstone; the same command opens it again.`,
  );
  frontEnd.fill().then(
    ({ hosts, machines }) => {
      tools.say(`${hosts} hypervisors and ${machines} virtual machines are there.`);
    },
    (error: unknown) => {
      tools.say(errorText(error));
    },
  );
  await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
  sunstone.close();
  return { text: `\nThe demo keeps running; ${commandName} demo --delete removes it.\n`, code: 0 };
}

/** The cluster for the demo: the user's own, or else a new one. */
async function clusterFor(
  context: string | undefined,
  made: MadeClusters,
  { place, say }: Tools,
): Promise<Login> {
  const earlier = context === undefined ? made.existing : undefined;
  if (earlier !== undefined) {
    refuseUnfinished(earlier);
    if (isWhole(earlier) && (await made.isThere(earlier))) return findLogin(earlier, place);
    // It was stopped in the middle, or somebody has deleted the cluster.
    await made.remove(earlier);
  }
  try {
    return findLogin({ context }, place);
  } catch (error) {
    const { maker } = made;
    if (context !== undefined || !(error instanceof NoCluster)) throw error;
    if (maker === undefined) {
      throw new Failure(
        "There is no cluster yet. Install kind (https://kind.sigs.k8s.io), k3d or minikube: then this command makes one. Or start the Kubernetes of Docker Desktop, or name your cluster with --context.",
      );
    }
    say(`There is no cluster yet: ${maker} makes one on this machine.`);
    const cluster = await telling(made.make(maker), (seconds) => {
      say(`  ${maker} has been at work for ${seconds} s; the first time, it fetches an image`);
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

async function open(
  login: Login,
  { say }: Pick<Tools, "say">,
  advice = "choose another cluster with --context",
): Promise<DemoFrontEnd> {
  say(`${loginName(login)}, namespace ${namespace}`);
  const api = await Api.open(login);
  try {
    await api.version();
  } catch (error) {
    throw new Error(
      `${loginName(login)} doesn't answer (${errorText(error)}); start it, or ${advice}.`,
      { cause: error },
    );
  }
  return new DemoFrontEnd(api, say);
}

async function remove(
  context: string | undefined,
  made: MadeClusters,
  tools: Tools,
): Promise<string> {
  const { existing } = made;
  if (context !== undefined || existing === undefined) {
    const frontEnd = await open(findLogin({ context }, tools.place), tools);
    return (await frontEnd.remove(300))
      ? "The demo is gone.\n"
      : "There is no demo in this cluster.\n";
  }
  refuseUnfinished(existing);
  if (isWhole(existing) && (await made.isThere(existing))) {
    const command = shell`${[existing.maker, ...removal(existing)]}`;
    const frontEnd = await open(
      findLogin(existing, tools.place),
      tools,
      `delete it with ${command}`,
    );
    const others = await otherTenants(frontEnd.api, namespace);
    if (others.length > 0) {
      await frontEnd.remove(300);
      return `The demo is gone. Its cluster stays, since others use it (${enumerated(others)}); ${command} deletes it.\n`;
    }
    await frontEnd.refuseShared();
  }
  await made.remove(existing);
  return `The demo is gone, and the cluster that ${existing.maker} had made for it.\n`;
}
