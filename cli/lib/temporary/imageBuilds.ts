import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { deliverImages } from "../images/delivery";
import { buildImage } from "../images/docker";
import type { Log } from "../kubernetes/streams";
import { checkImageExists } from "../preflight/images";
import type { ExecOptions } from "../pulumi/cli/runner";
import { ProcessRunner } from "../pulumi/cli/subprocess";
import type { ClusterConnection } from "../pulumi/connection";

/** Builds and pushes those of the named images that are missing from their registry, as `up` would. */
export async function ensureImages(
  images: readonly ImageBuild[],
  names: readonly string[],
  options: ExecOptions,
  { log, signal }: { readonly log: Log; readonly signal?: AbortSignal },
  cluster: Pick<ClusterConnection, "api" | "login">,
): Promise<void> {
  const shell = new ProcessRunner(options, signal);
  const needed = images.filter(({ name }) => names.includes(name));
  await deliverImages(needed, cluster, shell, log);
  for (const build of needed.filter(({ push }) => push)) {
    if ((await checkImageExists(build.name, options.env)).verdict === "ok") continue;
    await buildImage(build, shell, log);
    await shell.output("docker", "push", "--quiet", build.name);
  }
}
