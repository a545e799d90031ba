import { imageFinding } from "../doctor/registry";
import type { Place } from "../pulumi/engine";
import { buildImage } from "../pulumi/imageBuild";
import { deliverImages } from "../pulumi/imageDelivery";
import type { Cluster } from "../pulumi/login";
import { Shell } from "../pulumi/shell";
import type { RehearsedStack } from "../pulumi/stack";
import type { Subject } from "./subject";
import type { User } from "./user";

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
