import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../projectFiles";
import type { Tool } from "../tools/catalog";
import type { CommandResult } from "../util/runCommand";
import { useTempDir } from "../util/tempDir";
import { ScriptSandbox } from "./scriptSandbox";

const fixtures = join(projectRoot, "tests/fixtures");

/** The directory of the scripts in the image. */
export const imageLibraryDir = "/usr/local/lib/opennebula-kubernetes";

/** Options of `FakeCloudScripts.run`. */
interface RunOptions {
  readonly input?: string;
  readonly variables?: NodeJS.ProcessEnv;
  /** A file in tests/fixtures that customizes the fake cloud. */
  readonly play?: string;
}

/**
 * Runs the image's scripts against a fake cloud. In a script, `played PROGRAM` runs Ruby with the stub in place of
 * oned.
 */
export class FakeCloudScripts {
  readonly scripts: ScriptSandbox;
  private readonly directory = useTempDir();

  constructor(...tools: Tool[]) {
    this.scripts = ScriptSandbox.forSuite("gem:nokogiri", ...tools);
  }

  /** Runs a script as oneadmin, with `cloud` as the initial state. */
  run(
    script: string,
    cloud: object,
    { input = "", variables = {}, play }: RunOptions = {},
  ): Promise<CommandResult> {
    this.directory.write("cloud", JSON.stringify(cloud));
    return this.scripts.script(
      `export LIBRARY=${imageLibraryDir}; mkdir -p ~/.one ~/.ssh; echo key | tee ~/.one/one_key >~/.ssh/id_rsa; echo oneadmin:secret >~/.one/one_auth
      played() { ruby -r "$FIXTURE" "$@"; }
      ${script}`,
      input,
      {
        ...variables,
        CLOUD: this.directory.resolve("cloud"),
        FIXTURE: join(fixtures, "played.rb"),
        ...(play !== undefined && { PLAY: join(fixtures, play) }),
      },
    );
  }

  /** Reads the cloud's state after the last script, as JSON. */
  readState(): string {
    return readFileSync(this.directory.resolve("cloud"), "utf8");
  }
}
