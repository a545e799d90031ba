import { type ChildProcess, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "chai";
import { buildKubeconfig } from "../../support/cli/cliHarness";
import { buildKubeObject } from "../../support/cli/desiredState";
import { useFakeApiServer } from "../../support/kubernetes/fakeApiServer";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { TempDir, createTempDir } from "../../support/util/tempDir";

/** Returns the README's commands for the demo, as users copy them. */
function readDemoCommands(): string[] {
  const readme = readFileSync(join(projectRoot, "README.md"), "utf8");
  const [, block = ""] = /```sh\n(npx opennebula-kubernetes demo\b.*?)```/s.exec(readme) ?? [];
  return block.trim().split("\n");
}

const repositoryUrl = "https://github.com/opennebula-kubernetes/opennebula-kubernetes.git";

/** A simulated workstation with git and Node.js, stubs for npm, Docker and kind, and a fake cluster. */
class Workstation {
  private readonly home = new TempDir(createTempDir());
  private readonly env: NodeJS.ProcessEnv;

  constructor(kubeconfig: string) {
    const [modules, compiled] = ["node_modules", "bin"].map((name) => join(projectRoot, name));
    const file = this.home.resolve("kubeconfig");
    this.home.write("kubeconfig", kubeconfig);
    const commands = {
      // Reuse the installed and compiled packages. CI tests a real `npm ci` in a separate clone.
      npm: `[ "$1" != ci ] || { ln -s "${modules}" node_modules && cp -a "${compiled}" bin; }`,
      docker: `[ "$1" != image ]`,
      kind: `[ "$1" != create ] || cp "${file}" "$KUBECONFIG"`,
    };
    for (const [name, script] of Object.entries(commands)) {
      this.home.write(`bin/${name}`, `#!/bin/sh\n${script}\n`, 0o755);
    }
    const path = [this.home.resolve("bin"), process.env["PATH"]];
    this.env = {
      HOME: this.home.path,
      PATH: path.join(delimiter),
      LANG: "C.UTF-8",
      ...{
        GIT_CONFIG_COUNT: "1",
        GIT_CONFIG_KEY_0: `url.${projectRoot}.insteadOf`,
      },
      ...{
        GIT_CONFIG_VALUE_0: repositoryUrl,
        npm_config_update_notifier: "false",
      },
    };
  }

  /** Runs a shell command and returns its output. Sends SIGINT once the output contains `stopAt`. */
  async type(line: string, stopAt?: string): Promise<string> {
    const cwd = line.startsWith("git clone")
      ? this.home.path
      : this.home.resolve("opennebula-kubernetes");
    const shell = spawn("bash", ["-c", line], { cwd, env: this.env, detached: true });
    let text = "";
    for (const stream of [shell.stdout, shell.stderr]) {
      stream.on("data", (chunk: Buffer) => {
        text += chunk.toString();
        if (stopAt !== undefined && text.includes(stopAt)) interrupt(shell);
      });
    }
    await new Promise((resolve) => shell.on("close", resolve));
    return text;
  }
}

function interrupt({ pid }: ChildProcess): void {
  if (pid !== undefined) process.kill(-pid, "SIGINT");
}

describe("the README's demo commands", function () {
  this.timeout(300_000);
  const cluster = useFakeApiServer();

  useTools("git", "bash");

  it("start Sunstone from a clean clone, and remove the demo", async () => {
    cluster.createsOnApply = true;
    const ready = ["oned", "fireedge"].map((name) => ({ name, started: true }));
    const metadata = { namespace: "opennebula-demo" };
    cluster.objects.push(
      buildKubeObject("Pod", "opennebula-0", { metadata, status: { containerStatuses: ready } }),
    );
    const workstation = new Workstation(buildKubeconfig(cluster.address, "kind-opennebula-demo"));
    const [demo = "", remove = ""] = readDemoCommands();
    await workstation.type(`git clone ${repositoryUrl} && cd opennebula-kubernetes && npm ci`);
    const output = await workstation.type(demo, "Press Ctrl+C");
    expect(output).to.match(/Creating a local one with kind[^]*Sunstone +http:\/\/localhost:\d+/);
    expect(await workstation.type(remove)).to.contain("Deleted the demo");
  });
});
