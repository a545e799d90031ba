import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type CommandResult, runCommand } from "./command";
import { imageScripts } from "./imageScripts";
import { projectFolder } from "./projectFiles";
import { rubyForks } from "./rubyForks";
import { temporaryFolder } from "./scratch";
import { skipWithout } from "./skip";

const library = "usr/local/lib/opennebula-kubernetes";
const written = [
  ...["var/lib/one", "run/one", "etc/one", "etc/opennebula", "usr/lib/one", "tmp"],
  "usr/share/opennebula-kubernetes",
];
const commands = ["usr/local/bin/entrypoint", "usr/local/bin/healthy"];
const all = [library, ...commands, ...written].join("|");
const places = new RegExp(`(?<![\\w.}/-])/(?=(?:${all})\\b)`, "g");

/** Folder of a restic that opens what it made in no time. */
const quickRestic = join(projectFolder, "tests", "fixtures", "restic");

/** A file of the image, with its text between such paths. */
interface ImageFile {
  readonly place: string;
  readonly mode: number;
  readonly texts: readonly string[];
}

let read: readonly ImageFile[] | undefined;

/** Most spec files install all of them. */
function imageFiles(): readonly ImageFile[] {
  read ??= [
    ...[...imageScripts()].map(([name, file]) => [join(library, name), file] as const),
    ...commands.map((name) => [name, join(projectFolder, "docker", basename(name))] as const),
  ].map(([place, file]) => ({
    place,
    mode: statSync(file).mode,
    texts: readFileSync(file, "utf8").split(places),
  }));
  return read;
}

/** The scripts of the image on this machine: what they read and write as "/run/one" and the like is in a folder of their own. */
export class Library {
  private root = "";
  /** Whether programs in Ruby begin in forks of a process that has loaded the large libraries. */
  forksRuby = true;

  private copy(): void {
    this.root = temporaryFolder();
    const files = imageFiles();
    for (const folder of new Set(files.map(({ place }) => dirname(place)))) {
      mkdirSync(join(this.root, folder), { recursive: true });
    }
    for (const { place, mode, texts } of files) {
      writeFileSync(join(this.root, place), texts.join(`${this.root}/`), { mode });
    }
  }

  /** The scripts for the tests of a chapter, which are skipped aloud where a command is missing that they need. */
  static forChapter(...commands: string[]): Library {
    const scripts = new Library();
    skipWithout("bash", ...commands);
    before(() => {
      scripts.copy();
    });
    return scripts;
  }

  /** Runs a Bash script as the role oned does, with an empty home; paths in `variables` are real ones. */
  async script(
    text: string,
    input = "",
    variables: NodeJS.ProcessEnv = {},
    seconds?: number,
  ): Promise<CommandResult> {
    const ruby = this.forksRuby ? (await rubyForks()).variables : {};
    for (const folder of written) {
      rmSync(join(this.root, folder), { recursive: true, force: true });
      mkdirSync(join(this.root, folder), { recursive: true });
    }
    // At level 1, Bash takes a socket as stdin for a remote login, and reads the user's files.
    const own = {
      HOME: this.path("/var/lib/one"),
      TMPDIR: this.path("/tmp"),
      LANG: "C.UTF-8",
      SHLVL: "2",
      ...{
        LIBRARY: join(this.root, library),
        ROLE: "oned",
      },
    };
    const path = `${quickRestic}:${ruby["PATH"] ?? process.env["PATH"] ?? ""}`;
    const env = { ...process.env, ...ruby, PATH: path, ...own, ...variables };
    const bash = ["--norc", "-euo", "pipefail", "-c", this.moved(text)];
    return runCommand("bash", bash, {
      env,
      input,
      cwd: join(this.root, "tmp"),
      ...(seconds && { seconds }),
    });
  }

  /** Where the scripts have a path such as "/run/one". */
  path(place: string): string {
    return this.moved(place);
  }

  private moved(text: string): string {
    return text.replaceAll(places, `${this.root}/`);
  }
}
