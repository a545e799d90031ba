import { buildImage } from "../../../lib/images/build";
import { deliverImages } from "../../../lib/images/loadIntoCluster";
import { imageFinding } from "../../../lib/preflight/registry";
import type { Place } from "../../../lib/pulumi/cli/runner";
import { Shell } from "../../../lib/pulumi/cli/subprocess";
import type { RehearsedStack } from "../../../lib/pulumi/desiredState";
import type { Cluster } from "../../../lib/pulumi/openStack";
import type { Subject } from "../context";
import type { User } from "../interrupt";

/** Builds and pushes the images of front-ends that their registry lacks, as `up` would. */
export async function provideImages(
  { images }: RehearsedStack,
  subjects: readonly Subject[],
  place: Place,
  { say, signal }: User,
  cluster: Pick<Cluster, "api" | "login">,
): Promise<void> {
  const shell = new Shell(place, signal);
  const needed = images.filter(({ name }) => subjects.some((one) => one.declared.image === name));
  await deliverImages(needed, cluster, shell, say);
  for (const build of needed.filter(({ push }) => push)) {
    if ((await imageFinding(build.name, place.env)).verdict === "ok") continue;
    await buildImage(build, shell, say);
    await shell.output("docker", "push", "--quiet", build.name);
  }
}
