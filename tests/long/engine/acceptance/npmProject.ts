import { renameSync } from "node:fs";
import { basename } from "node:path";
import { packageName } from "../../../../components/util";
import { PackedProject } from "../../../support/engine/packedProject";
import { selectProviderSdks } from "../../../support/engine/plugins";
import { projectRoot, readInstalledVersion } from "../../../support/projectFiles";

/** A project whose dependencies npm installs, with the SDK versions that match the installed providers. */
export class NpmProject extends PackedProject {
  /** Every preview and update starts the program again, so it skips the type check and caches compiled JavaScript. */
  override get env(): NodeJS.ProcessEnv {
    return {
      ...super.env,
      PULUMI_NODEJS_TRANSPILE_ONLY: "true",
      NODE_COMPILE_CACHE: this.resolve("cache", "node"),
    };
  }

  override async install(checkout = projectRoot): Promise<void> {
    // Releases can share a version number, so only the archive's name tells npm that the package has changed.
    const archive = `${basename(checkout)}.tgz`;
    renameSync(this.resolve(await this.pack(checkout)), this.resolve(archive));
    const sdks = await selectProviderSdks();
    const tools = ["@pulumi/pulumi", "@types/node", "typescript"];
    const dependencies = {
      [packageName]: `file:${archive}`,
      ...sdks,
      ...Object.fromEntries(tools.map((name) => [name, readInstalledVersion(name)])),
    };
    // An earlier release may require newer SDKs. This release must accept them as they are.
    const overrides = checkout === projectRoot ? {} : sdks;
    this.write("package.json", JSON.stringify({ main: "index.ts", dependencies, overrides }));
    this.write(".npmrc", "audit=false\nfund=false\nprefer-offline=true\n");
    this.write(".gitignore", "/.pulumi\n/cache\n/node_modules\n");
    await this.succeed(["npm", "install"]);
  }
}
