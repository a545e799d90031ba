import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { CommandResult } from "./command";
import { Library } from "./library";
import { projectFolder } from "./projectFiles";
import { needNokogiri } from "./ruby";
import { scratchForEach } from "./scratch";

const fixtures = join(projectFolder, "tests/fixtures");

/** The directory of the scripts in the image. */
export const library = "/usr/local/lib/opennebula-kubernetes";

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
export class PlayedScripts {
  readonly scripts: Library;
  private readonly folder = scratchForEach();

  constructor(...commands: string[]) {
    this.scripts = Library.forChapter("ruby", ...commands);
    needNokogiri(this.scripts);
  }

  /** Runs a script as oneadmin, with `cloud` as the initial state. */
  run(
    script: string,
    cloud: object,
    { input = "", variables = {}, play }: RunOptions = {},
  ): Promise<CommandResult> {
    this.folder.write("cloud", JSON.stringify(cloud));
    return this.scripts.script(
      `export LIBRARY=${library}; mkdir -p ~/.one; echo oneadmin:secret >~/.one/one_auth
      played() { ruby -r "$FIXTURE" "$@"; }
      ${script}`,
      input,
      {
        ...variables,
        CLOUD: this.folder.at("cloud"),
        FIXTURE: join(fixtures, "played.rb"),
        ...(play !== undefined && { PLAY: join(fixtures, play) }),
      },
    );
  }

  /** Reads the cloud's state after the last script, as JSON. */
  left(): string {
    return readFileSync(this.folder.at("cloud"), "utf8");
  }
}
