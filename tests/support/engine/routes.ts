import { mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { componentType, packageName } from "../../../components/util";
import { projectRoot } from "../projectFiles";
import { type CommandResult, runCommand } from "../util/runCommand";
import { TempDir, createTempDir } from "../util/tempDir";
import { buildEngineEnv, useInstalledEngine } from "./engineProject";

/** How a user runs the component. "plugin" reaches it as other languages do, without needing their language host. */
export type Route = "wrapper" | "typescript" | "python" | "plugin" | "inline";

/** A Python interpreter that has Pulumi's SDK, as `.ci/tools` installs it. */
const python = "python-with-pulumi";

/** The commands that the route "python" needs on PATH. */
export const pythonCommands = ["pulumi-language-python", python];

/** What the program of every route declares. */
export interface Program {
  /** Name of the component. Without one, the program declares no front-end. */
  readonly name?: string;
  readonly args: object;
  /** Further inputs, which the program passes as secret Outputs. */
  readonly secretArgs?: object;
  readonly protect?: boolean;
  /** Puts the component below another parent, without an alias. */
  readonly isMoved?: boolean;
  /** Name of a Namespace that the program declares, and passes to the component. */
  readonly declaredNamespace?: string;
  /** Gives the component an explicit provider, whose kubeconfig is a secret or is unknown in the preview. */
  readonly kubeconfig?: "secret" | "unknown";
}

interface Deployment {
  readonly resources?: object[];
}

/** Returns the statements of a Node program, which creates the component with this expression. */
function nodeProgram(construct: string): string {
  return `
const fs = require("node:fs");
const program = JSON.parse(fs.readFileSync("../program.json", "utf8"));
const { name, args } = program;
for (const key in program.secretArgs) args[key] = pulumi.secret(program.secretArgs[key]);
const opts = Object.fromEntries(program.protect ? [["protect", true]] : []);
if (program.isMoved) opts.parent = new pulumi.ComponentResource("test:index:Group", "group");
if (program.kubeconfig) {
  const text = fs.readFileSync(process.env.KUBECONFIG, "utf8");
  const later = () => new pulumi.Stash("cluster", { input: "" }).id.apply(() => text);
  const kubeconfig = program.kubeconfig === "secret" ? pulumi.secret(text) : later();
  opts.providers = [new k8s.Provider("cluster", { kubeconfig })];
}
if (program.declaredNamespace) {
  const metadata = { name: program.declaredNamespace };
  args.namespace = new k8s.core.v1.Namespace("namespace", { metadata }).metadata.name;
}
if (name) ${construct};
`;
}

const requires = `const pulumi = require("@pulumi/pulumi");\nconst k8s = require("@pulumi/kubernetes");`;
const local = nodeProgram("new OpenNebula(name, args, opts)");

const programs = {
  "typescript/index.ts": `import * as pulumi from "@pulumi/pulumi";
import * as k8s from "@pulumi/kubernetes";
import { OpenNebula } from "${packageName}";${local}`,
  "typescript/tsconfig.json": '{ "compilerOptions": { "target": "ES2025", "module": "nodenext" } }',
  "plugin/index.js":
    requires +
    nodeProgram(`new pulumi.ComponentResource("${componentType}", name, args, opts, true)`),
  "inline/index.js": `${requires}
const { OpenNebula } = require("${packageName}");
const program = async () => {${local}};
pulumi.automation.LocalWorkspace.selectStack({ stackName: "test", projectName: "routes", program })
  .then((stack) => stack[process.argv[2]]({ onOutput: console.log }))
  .catch((error) => { console.error(error.message); process.exit(1); });`,
  "python/__main__.py": `import json
import pulumi

with open("../program.json") as file:
    program = json.load(file)
args = program["args"]
args.update({key: pulumi.Output.secret(value) for key, value in program.get("secretArgs", {}).items()})
parent = pulumi.ComponentResource("test:index:Group", "group") if program.get("isMoved") else None
if "declaredNamespace" in program:
    inputs = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": program["declaredNamespace"]}}
    args["namespace"] = pulumi.CustomResource("kubernetes:core/v1:Namespace", "namespace", inputs).metadata["name"]
if "name" in program:
    opts = pulumi.ResourceOptions(protect=program.get("protect"), parent=parent)
    pulumi.ComponentResource("${componentType}", program["name"], args, opts, remote=True)
`,
};

const javascript = { name: "nodejs", options: { typescript: false } };
const projects = {
  typescript: { runtime: "nodejs", main: "index.ts" },
  plugin: { runtime: javascript },
  inline: { runtime: javascript },
  // As after `pulumi package add`, Pulumi starts the package's folder as a plugin.
  python: {
    runtime: "python",
    plugins: { providers: [{ name: packageName, path: `../node_modules/${packageName}` }] },
  },
};

/** One stack, "test", with a program for each route. All programs declare the same resources. */
export class RoutedStack {
  private readonly scratch = new TempDir(createTempDir());

  /** Writes the projects and creates the stack. */
  async initialize(): Promise<void> {
    useInstalledEngine();
    this.writeProjects();
    await this.succeed("typescript", ["stack", "init", "test"]);
  }

  /** Makes the programs and the wrapper use the package in a compiled checkout. */
  installPackage(checkout: string): void {
    const link = this.scratch.resolve("node_modules", packageName);
    rmSync(link, { force: true });
    symlinkSync(checkout, link);
  }

  declare(program: Program): void {
    this.scratch.write("program.json", JSON.stringify(program));
  }

  /** Runs a Pulumi command through a route. `output` has both of its streams. */
  async run(
    route: Route,
    args: readonly string[],
    variables: NodeJS.ProcessEnv = {},
  ): Promise<Pick<CommandResult, "code"> & { output: string }> {
    const cwd = this.scratch.resolve(route === "wrapper" ? "typescript" : route);
    const env = {
      ...process.env,
      ...buildEngineEnv(this.scratch.path),
      PATH: [this.scratch.resolve("bin"), process.env["PATH"]].join(delimiter),
      PULUMI_STACK: "test",
      PULUMI_PYTHON_CMD: python,
      PULUMI_NODEJS_TYPESCRIPT: String(route === "wrapper" || route === "typescript"),
      PULUMI_NODEJS_TRANSPILE_ONLY: "true",
      ...variables,
    };
    const cli = this.scratch.resolve("node_modules", packageName, "bin", "cli", "main.js");
    const wrapper = ["node", cli, ...args, "--stack=test"];
    const [command = "", ...rest] =
      route === "wrapper"
        ? wrapper
        : route === "inline"
          ? ["node", "index.js", ...args]
          : ["pulumi", ...args];
    const { code, stdout, stderr } = await runCommand(command, rest, { cwd, env, seconds: 1200 });
    return { code, output: `${stdout}\n${stderr}` };
  }

  /** Runs a Pulumi command that must succeed, and returns its output. */
  async succeed(
    route: Route,
    args: readonly string[],
    variables: NodeJS.ProcessEnv = {},
  ): Promise<string> {
    const { code, output } = await this.run(route, args, variables);
    if (code !== 0) throw new Error(`${route}: ${args.join(" ")} failed:\n${output}`);
    return output;
  }

  /** Returns the resources in the state. */
  async exportState(): Promise<object[]> {
    return (await this.readDeployment()).resources ?? [];
  }

  /** Replaces the resources in the state. */
  async importState(resources: readonly object[]): Promise<void> {
    const manifest = { time: new Date().toISOString(), magic: "", version: "" };
    const deployment = { ...(await this.readDeployment()), manifest, resources };
    const file = this.scratch.write("state.json", JSON.stringify({ version: 3, deployment }));
    await this.succeed("typescript", ["stack", "import", "--file", file]);
  }

  private async readDeployment(): Promise<Deployment> {
    const file = this.scratch.resolve("state.json");
    await this.succeed("typescript", ["stack", "export", "--file", file]);
    return (JSON.parse(readFileSync(file, "utf8")) as { deployment: Deployment }).deployment;
  }

  private writeProjects(): void {
    const { scratch } = this;
    for (const [file, text] of Object.entries(programs)) scratch.write(file, text);
    for (const [route, settings] of Object.entries(projects)) {
      scratch.write(`${route}/Pulumi.yaml`, JSON.stringify({ name: "routes", ...settings }));
      if (route === "typescript") continue;
      symlinkSync(
        scratch.resolve("typescript", "Pulumi.test.yaml"),
        scratch.resolve(route, "Pulumi.test.yaml"),
      );
    }
    scratch.write("package.json", "{}");
    mkdirSync(scratch.resolve("node_modules"));
    for (const name of ["@pulumi", "typescript"]) {
      symlinkSync(join(projectRoot, "node_modules", name), scratch.resolve("node_modules", name));
    }
    this.installPackage(projectRoot);
    const plugin = `#!/bin/sh\nexec node '${join(projectRoot, "bin", "plugin", "release.js")}' "$@"\n`;
    scratch.write(`bin/pulumi-resource-${packageName}`, plugin, 0o755);
  }
}
