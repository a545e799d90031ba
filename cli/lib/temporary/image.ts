import { findPublishedImage } from "../../../components/image";
import { type KubeContext, formatKubeContext } from "../../../components/kubeClient";
import type { OpenNebulaArgs } from "../../../index";
import type { ProgramRunner } from "../evaluate/evaluation";
import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { type Delivery, planDelivery, provideImage } from "../images/delivery";
import { findDockerProblem } from "../images/docker";
import { normalizeProxyVariables, readProxy } from "../images/proxy";
import type { Node } from "../kubernetes/kinds";
import { listArchitectures } from "../preflight/cluster/scheduling";
import { ProcessRunner } from "../pulumi/cli/subprocess";
import type { CommandContext } from "../pulumi/commandContext";
import { UsageError } from "../util/errors";
import { withFrontEndImageBuild } from "./simulation";

/** The image of a front-end, and the nodes that can run it. */
export type ImageArgs = Pick<OpenNebulaArgs, "image" | "scheduling">;

/** Image arguments, plus the image reference as a separate field. */
type ProvidedImage = ImageArgs & { readonly reference: string };

/** The cluster that will run an image. */
export interface ImageTarget {
  readonly login: KubeContext;
  readonly nodes: readonly Node[];
  /** A registry that both the local machine and the cluster can reach. */
  readonly registry: string | undefined;
}

/**
 * Returns the published image for an OpenNebula version. If there is none, builds the image locally and delivers it to
 * the cluster.
 */
export async function provideFrontEndImage(
  version: string,
  target: ImageTarget,
  context: Pick<CommandContext, "execOptions" | "log">,
  evaluate?: ProgramRunner,
): Promise<ProvidedImage> {
  const architecture = selectArchitecture(target);
  const published = findPublishedImage(version);
  if (architecture !== "amd64") {
    context.log("The nodes have ARM CPUs. OpenNebula's ARM packages are in beta.");
  }
  const build = { platform: `linux/${architecture}` };
  const reference = published ?? (await buildAndDeliver(version, build, target, context, evaluate));
  return {
    reference,
    image: { reference },
    scheduling: { nodeSelector: { "kubernetes.io/arch": architecture } },
  };
}

function buildAndDeliver(
  version: string,
  { platform }: { readonly platform: string },
  target: ImageTarget,
  { execOptions: { env }, log }: Pick<CommandContext, "execOptions" | "log">,
  evaluate?: ProgramRunner,
): Promise<string> {
  const { registry } = target;
  const build = { platform, ...(registry === undefined ? { skipPush: true } : { registry }) };
  const provide = async (image: ImageBuild, cwd: string): Promise<string> => {
    const runner = new ProcessRunner({ env, cwd });
    const delivery = chooseDelivery(image.name, target);
    const problem = await findDockerProblem(runner, env);
    if (problem !== undefined) throw new UsageError("DockerUnavailable", problem);
    // Pass the shell's proxy variables as build arguments, because Docker doesn't forward them to a build.
    const proxy =
      readProxy(env)?.setting && normalizeProxyVariables(env, ["localhost", "127.0.0.1"]);
    await provideImage({ ...image, args: { ...image.args, ...proxy } }, delivery, runner, log);
    return image.name;
  };
  return withFrontEndImageBuild({ version, image: { build } }, provide, evaluate);
}

/** Selects the CPU architecture of the image. Throws if OpenNebula has no packages for any of the nodes. */
function selectArchitecture({ login, nodes }: ImageTarget): "amd64" | "arm64" {
  const architectures = listArchitectures(nodes);
  if (architectures.length === 0 || architectures.includes("amd64")) return "amd64";
  if (architectures.includes("arm64")) return "arm64";
  throw new UsageError(
    "UnsupportedArchitecture",
    `The nodes of ${formatKubeContext(login)} are ${architectures.join(" and ")}, for which OpenNebula has no packages. Choose another ` +
      "cluster with --context, or pass a compatible image with --image.",
  );
}

/** Returns how a cluster gets a locally built image. Throws if it needs a registry and none is given. */
export function chooseDelivery(image: string, { login, nodes, registry }: ImageTarget): Delivery {
  if (registry !== undefined) return { load: ["docker", "push", "--quiet", image], pin: [] };
  const delivery = planDelivery(image, login, nodes);
  if (delivery !== undefined) return delivery;
  throw new UsageError(
    "RegistryRequired",
    `--registry is required: the image is built locally, and ${formatKubeContext(login)} can only pull it from a registry. Pass one that ` +
      "both can reach, such as registry.example.net/cloud.",
  );
}
