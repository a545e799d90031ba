import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { getPackagedBuildContext } from "../../components/image";
import { buildImage } from "../support/image/docker";
import { buildImageOfCommit, pushTestImage } from "../support/image/testImage";
import { projectRoot } from "../support/projectFiles";
import { createTempDir, TempDir } from "../support/util/tempDir";

/**
 * Builds the previous release's image, which has OpenNebula's packaged scheduler and timers. It passes for today's version
 * and has today's simulated VM driver, so that both sides of a comparison have the same pod and hosts.
 */
export async function buildPackagedImage(): Promise<string> {
  const { reference } = await buildImageOfCommit();
  const directory = new TempDir(createTempDir());
  const driver = "machine_driver.rb";
  copyFileSync(join(projectRoot, "docker/caretaker/simulation", driver), directory.resolve(driver));
  directory.write("version", `${getPackagedBuildContext().digest}\n`);
  directory.write(
    "Dockerfile",
    `FROM ${reference}
    COPY ${driver} /usr/local/lib/opennebula-kubernetes/simulation/
    COPY version /usr/share/opennebula-kubernetes/
    ENV OPENNEBULA_TPROXY="(ConfigMap)"`,
  );
  const tag = reference.replace(/@.*/, ":packaged-scheduler");
  return pushTestImage(await buildImage({ context: directory.path, tag, args: {} }));
}
