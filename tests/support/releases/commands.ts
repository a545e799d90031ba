import { symlinkSync } from "node:fs";
import { join } from "node:path";
import type { CommandContext, CommandResult } from "../../../cli/lib/pulumi/commandContext";
import type { DesiredState } from "../../../cli/lib/pulumi/desiredState";
import { tryParseJson } from "../../../cli/lib/util/json";
import { CliHarness } from "../cli/cliHarness";
import type { FakeApiServer } from "../kubernetes/fakeApiServer";
import { projectRoot } from "../projectFiles";
import { minimal } from "../scenarios";
import { runCommand, runForOutput } from "../util/runCommand";
import { createPodStub, resetCloud } from "./cloud";
import { listKeys, toSet } from "./differences";
import { readManual, type Release } from "./release";

/** The commands that need nothing but the Kubernetes API. The others would change this workstation, or reach other servers. */
const apiCommands = /^(backup|check|failover|hypervisors|login|logs|status|undo|vm-backup)\b/;

function createContext(project: CliHarness, stack?: DesiredState): CommandContext {
  return {
    execOptions: { cwd: project.directory, env: project.env },
    pulumi: project.pulumi,
    evaluate: () => (stack ? Promise.resolve(stack) : Promise.reject(new Error("No program"))),
    log: () => undefined,
  };
}

/** Runs a command line without a terminal, and discards its progress. */
async function runLine(release: Release, line: string, context: CommandContext) {
  const streams = [process.stdout, process.stderr];
  const { isTTY } = process.stdin;
  process.stdin.isTTY = false;
  const write = (...args: unknown[]) => {
    for (const arg of args) if (typeof arg === "function") Reflect.apply(arg, undefined, []);
    return true;
  };
  for (const stream of streams) Object.assign(stream, { write });
  try {
    return await release.dispatch(line.trim().split(/ +/), context).catch(release.toErrorResult);
  } finally {
    process.stdin.isTTY = isTTY;
    for (const stream of streams) Reflect.deleteProperty(stream, "write");
  }
}

/** Returns the options and subcommands that `--help` lists, recursively. An option maps to whether it takes a value. */
export async function observeHelp(release: Release, command = ""): Promise<object> {
  const { text } = await runLine(release, `${command} --help`, createContext(new CliHarness()));
  const options = [...text.matchAll(/^ {2}(?:(-\w), )?(--[\w-]+)( \S)?/gm)].flatMap(
    ([, short, long = "", value]) => [short ?? long, long].map((name) => [name, Boolean(value)]),
  );
  const help = Object.fromEntries(options) as Record<string, unknown>;
  const [section = ""] = /^Commands:\n(?: .*\n)+/m.exec(text) ?? [];
  for (const name of section.match(/(?<=^ {2})[a-z-]+/gm) ?? []) {
    help[name] = name === "pulumi" || (await observeHelp(release, `${command} ${name}`));
  }
  return help;
}

/** Returns the manual's command lines, also with the flags that a script would add. */
export async function listCommandLines(release: Release): Promise<string[]> {
  const manual = readManual(release).replaceAll("\\\n", "");
  const typed = (manual.match(/(?<=npx opennebula-kubernetes )[^`|#&>\n]+/g) ?? [])
    .map((line) => line.replace(/ --stack \S+/, "").trim())
    .filter(
      (line) => apiCommands.test(line) && !/[['"\\]|--follow| export |check --all/.test(line),
    );
  const lines = new Set(typed);
  const context = createContext(new CliHarness());
  // `vm-backup` takes these flags only with --all.
  for (const line of new Set(typed.filter((each) => !/^vm-backup(?!.*--all)/.test(each)))) {
    const { text } = await runLine(release, `${line} --help`, context);
    const yes = line.startsWith("check") ? "--repair --yes" : "--yes";
    for (const flags of ["--json", "--dry-run --json", `${yes} --json`]) {
      if (flags.split(" ").every((flag) => text.includes(` ${flag} `))) {
        lines.add(`${line} ${flags}`);
      }
    }
  }
  return [...lines];
}

function observeResult({ code, text }: CommandResult): object {
  const json = tryParseJson(text);
  return { code, keys: json === undefined ? {} : toSet(listKeys(json)) };
}

/** Returns the exit code and JSON keys of a command line, on a healthy and on a degraded cloud. */
export async function observeCommand(
  release: Release,
  line: string,
  cluster: FakeApiServer,
  stack: DesiredState,
): Promise<object> {
  const project = new CliHarness();
  project.writeKubeconfig(cluster.address);
  const results: Record<string, object> = {};
  for (const health of ["healthy", "degraded"] as const) {
    resetCloud(cluster, stack, health);
    release.KubeApi.prototype.run = createPodStub(health);
    results[health] = observeResult(await runLine(release, line, createContext(project, stack)));
  }
  return results;
}

/** Returns the exit codes and JSON keys of `diff` and `manifests`, in a project with an uncommitted change. */
export async function observeOfflineCommands({ directory }: Release): Promise<object> {
  const project = new CliHarness();
  const options = { cwd: project.directory, env: project.env };
  const writeProgram = (hostname: string) => {
    const args = JSON.stringify({ ...minimal, hostname });
    const entry = JSON.stringify(join(directory, "bin", "index.js"));
    project.write("index.js", `new (require(${entry}).OpenNebula)("one", ${args});`);
  };
  project.write("Pulumi.yaml", "name: sample\nruntime: nodejs\n");
  project.write("Pulumi.dev.yaml", "config: {}\n");
  project.write("package.json", "{}");
  writeProgram("old.example.net");
  const commit = "git init && git add . && git -c user.name=test -c user.email= commit -m base";
  await runForOutput("sh", ["-c", commit], options);
  symlinkSync(join(projectRoot, "node_modules"), join(project.directory, "node_modules"));
  writeProgram("new.example.net");
  const results: Record<string, object> = {};
  for (const line of ["diff --base HEAD --format json", "manifests --json"]) {
    const args = [join(directory, "bin", "cli", "main.js"), ...line.split(" ")];
    const { code, stdout, stderr } = await runCommand(process.execPath, args, options);
    if (code === undefined || stdout === "") throw new Error(`${line} failed: ${stderr}`);
    results[line] = observeResult({ code, text: stdout });
  }
  return results;
}
