import { mkdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { useTools } from "../mocha/tools";
import { projectRoot } from "../projectFiles";
import type { Tool } from "../tools/catalog";
import { findExecutableOnPath } from "../util/findExecutable";
import { type CommandResult, runCommand } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";
import { listImageScripts } from "./imageScripts";
import { getRubyForkServer } from "./rubyForkServer";

const libraryDir = "usr/local/lib/opennebula-kubernetes";
const writableDirs = [
  ...["var/lib/one", "run/one", "etc/one", "etc/opennebula", "usr/lib/one", "tmp"],
  "usr/share/opennebula-kubernetes",
];
const commands = ["usr/local/bin/entrypoint", "usr/local/bin/healthy"];
const all = [libraryDir, ...commands, ...writableDirs].join("|");
const relocatedPaths = new RegExp(`(?<![\\w.}/-])/(?=(?:${all})\\b)`, "g");

/** Directory of a restic wrapper that opens its own repositories quickly. */
const fastResticDir = join(projectRoot, "tests", "fixtures", "restic");
const standinClasses = join(projectRoot, "tests", "standin", "opennebula");

/** A file of the image. Its text is split at each absolute path that the sandbox relocates. */
interface ImageFile {
  readonly imagePath: string;
  readonly mode: number;
  readonly segments: readonly string[];
}

let cachedFiles: readonly ImageFile[] | undefined;

/** Reads the image's scripts once, because most spec files install all of them. */
function readImageFiles(): readonly ImageFile[] {
  cachedFiles ??= [
    ...[...listImageScripts()].map(([name, file]) => [join(libraryDir, name), file] as const),
    ...commands.map((name) => [name, join(projectRoot, "docker", basename(name))] as const),
  ].map(([imagePath, file]) => ({
    imagePath,
    mode: statSync(file).mode,
    segments: readFileSync(file, "utf8").split(relocatedPaths),
  }));
  return cachedFiles;
}

/** Keeps a script from reaching commands by the absolute paths that they have in the image. */
function useDeclaredCommands(script: string, ruby: string): string {
  return script
    .replace("#!/usr/bin/ruby", "#!/usr/bin/env ruby")
    .replaceAll("/usr/bin/ruby", ruby)
    .replace(/^export PATH=\/usr\/local\/.*/m, "");
}

/** Runs the image's scripts locally. Absolute paths such as "/run/one" are relocated to a temporary directory. */
export class ScriptSandbox {
  private root = "";

  private install(): void {
    this.root = createTempDir();
    const files = readImageFiles();
    const ruby = findExecutableOnPath("ruby", process.env) ?? "ruby";
    for (const directory of new Set(files.map(({ imagePath }) => dirname(imagePath)))) {
      mkdirSync(join(this.root, directory), { recursive: true });
    }
    for (const { imagePath, mode, segments } of files) {
      const text = useDeclaredCommands(segments.join(`${this.root}/`), ruby);
      writeFileSync(join(this.root, imagePath), text, { mode });
    }
  }

  /** Installs the scripts for the suite, and declares the tools that they need besides Bash. */
  static forSuite(...tools: Tool[]): ScriptSandbox {
    const scripts = new ScriptSandbox();
    useTools("bash", ...tools);
    before(() => {
      scripts.install();
    });
    return scripts;
  }

  /** Runs a Bash script in oned's environment, with an empty home directory. Paths in `variables` are not relocated. */
  async script(
    text: string,
    input = "",
    variables: NodeJS.ProcessEnv = {},
    seconds?: number,
  ): Promise<CommandResult> {
    const ruby = await getRubyForkServer();
    for (const directory of writableDirs) {
      rmSync(join(this.root, directory), { recursive: true, force: true });
      mkdirSync(join(this.root, directory), { recursive: true });
    }
    // The stand-in has the class that makes serveradmin's tokens.
    mkdirSync(this.path("/usr/lib/one/ruby"));
    symlinkSync(standinClasses, this.path("/usr/lib/one/ruby/opennebula"));
    // With SHLVL=1, Bash treats a socket on stdin as a remote login and reads the user's startup files.
    const sandboxEnv = {
      HOME: this.path("/var/lib/one"),
      TMPDIR: this.path("/tmp"),
      LANG: "C.UTF-8",
      SHLVL: "2",
      LIBRARY: join(this.root, libraryDir),
      ROLE: "oned",
    };
    const path = `${fastResticDir}:${ruby["PATH"] ?? process.env["PATH"] ?? ""}`;
    const env = { ...process.env, ...ruby, PATH: path, ...sandboxEnv, ...variables };
    const bash = ["--norc", "-euo", "pipefail", "-c", this.relocate(text)];
    return runCommand("bash", bash, {
      env,
      input,
      cwd: join(this.root, "tmp"),
      ...(seconds && { seconds }),
    });
  }

  /** Returns the real location of a path in the image, such as "/run/one". */
  path(imagePath: string): string {
    return this.relocate(imagePath);
  }

  private relocate(text: string): string {
    return text.replaceAll(relocatedPaths, `${this.root}/`);
  }
}
