import { publishedImage } from "../../../components/image";
import type { OpenNebulaArgs } from "../../../index";
import type { Evaluate } from "../evaluate/evaluate";
import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { normalizeProxyVariables, readProxy } from "../images/buildProxy";
import { findDockerProblem } from "../images/dockerAccess";
import { type Delivery, planDelivery, provideImage } from "../images/loadIntoCluster";
import { type Login, loginName } from "../kubernetes/auth/kubeconfig";
import { processorsOf } from "../preflight/cluster/nodes";
import { Shell } from "../pulumi/cli/subprocess";
import type { Tools } from "../pulumi/commandContext";
import { Failure } from "../util/errors";
import type { JsonObject } from "../util/json";
import { imageOfFrontEnd } from "./manifests";

/** The image of a front-end, and the nodes that can run it. */
export type ImageArgs = Pick<OpenNebulaArgs, "image" | "scheduling">;

/** The same with the reference by itself. */
type Provided = ImageArgs & { readonly reference: string };

/** The cluster that runs an image. */
export interface Recipient {
  readonly login: Login;
  readonly nodes: readonly JsonObject[];
  /** Registry that this machine and the cluster reach. */
  readonly registry: string | undefined;
}

/** The published image with an OpenNebula. If there is none, it is built here and handed to the cluster. */
export async function imageFor(
  version: string,
  to: Recipient,
  tools: Pick<Tools, "place" | "say">,
  evaluate?: Evaluate,
): Promise<Provided> {
  const processor = processorFor(to);
  const published = processor === "amd64" ? publishedImage(version) : undefined;
  if (processor !== "amd64") {
    tools.say("The nodes have ARM processors. OpenNebula calls its packages for these a beta.");
  }
  const build = { platform: `linux/${processor}` };
  const reference = published ?? (await ownImage(version, build, to, tools, evaluate));
  return {
    reference,
    image: { reference },
    scheduling: { nodeSelector: { "kubernetes.io/arch": processor } },
  };
}

function ownImage(
  version: string,
  { platform }: { readonly platform: string },
  to: Recipient,
  { place: { env }, say }: Pick<Tools, "place" | "say">,
  evaluate?: Evaluate,
): Promise<string> {
  const { registry } = to;
  const build = { platform, ...(registry === undefined ? { skipPush: true } : { registry }) };
  const provide = async (image: ImageBuild, folder: string): Promise<string> => {
    const runner = new Shell({ env, folder });
    const delivery = chooseDelivery(image.name, to);
    const problem = await findDockerProblem(runner, env);
    if (problem !== undefined) throw new Failure(problem);
    // Docker doesn't pass the proxy variables of the shell to a build.
    const proxy =
      readProxy(env)?.setting && normalizeProxyVariables(env, ["localhost", "127.0.0.1"]);
    await provideImage({ ...image, args: { ...image.args, ...proxy } }, delivery, runner, say);
    return image.name;
  };
  return imageOfFrontEnd({ version, image: { build } }, provide, evaluate);
}

/** The kind of processor that the image is for. It refuses a cluster for which OpenNebula has no packages. */
function processorFor({ login, nodes }: Recipient): "amd64" | "arm64" {
  const kinds = processorsOf(nodes);
  if (kinds.length === 0 || kinds.includes("amd64")) return "amd64";
  if (kinds.includes("arm64")) return "arm64";
  throw new Failure(
    `The nodes of ${loginName(login)} have ${kinds.join(" and ")} processors, for which OpenNebula has no packages; choose another ` +
      "cluster with --context, or name an image that runs there with --image.",
  );
}

/** Returns how a cluster gets a locally built image. Throws if it needs a registry and none is given. */
export function chooseDelivery(image: string, { login, nodes, registry }: Recipient): Delivery {
  if (registry !== undefined) return { load: ["docker", "push", "--quiet", image], pin: [] };
  const delivery = planDelivery(image, login, nodes);
  if (delivery !== undefined) return delivery;
  throw new Failure(
    `--registry is missing: the image is built on this machine, and ${loginName(login)} gets it only from a registry; name one that ` +
      "both reach, such as registry.example.net/cloud.",
  );
}
