import { buildImage } from "../../../lib/images/build";
import { deliverImages } from "../../../lib/images/loadIntoCluster";
import { imageFinding } from "../../../lib/preflight/registry";
import type { Place } from "../../../lib/pulumi/cli/runner";
import { Shell } from "../../../lib/pulumi/cli/subprocess";
import type { RehearsedStack } from "../../../lib/pulumi/desiredState";
import type { Cluster } from "../../../lib/pulumi/openStack";
import type { Subject } from "../context";
import type { User } from "../interrupt";

/** Builds and pushes the front-end images that are missing from their registry, as `up` would. */
export async function provideImages(
  { images }: RehearsedStack,
  targets: readonly Subject[],
  options: Place,
  { say: log, signal }: User,
  cluster: Pick<Cluster, "api" | "login">,
): Promise<void> {
  const shell = new Shell(options, signal);
  const desired = targets.map(({ declared }) => declared.image);
  const needed = images.filter(({ name }) => desired.includes(name));
  await deliverImages(needed, cluster, shell, log);
  for (const build of needed.filter(({ push }) => push)) {
    if ((await imageFinding(build.name, options.env)).verdict === "ok") continue;
    await buildImage(build, shell, log);
    await shell.output("docker", "push", "--quiet", build.name);
  }
}
