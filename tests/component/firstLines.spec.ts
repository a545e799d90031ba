import { type ChildProcess, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { expect } from "chai";
import { clusterForEach } from "../support/apiStub";
import { objectOf } from "../support/declaredStack";
import { kubeconfigOf } from "../support/operation";
import { projectFolder } from "../support/projectFiles";
import { Scratch, temporaryFolder } from "../support/scratch";
import { skipWithout } from "../support/skip";

/** Returns the README's commands for the demo, as users copy them. */
function readDemoCommands(): string[] {
  const readme = readFileSync(join(projectFolder, "README.md"), "utf8");
  const [, block = ""] = /```sh\n(npx opennebula-kubernetes demo\b.*?)```/s.exec(readme) ?? [];
  return block.trim().split("\n");
}

const repositoryUrl = "https://github.com/opennebula-kubernetes/opennebula-kubernetes.git";

/** A simulated workstation with git and Node.js, stubs for npm, Docker and kind, and a fake cluster. */
class Workstation {
  private readonly home = new Scratch(temporaryFolder());
  private readonly env: NodeJS.ProcessEnv;

  constructor(kubeconfig: string) {
    const [modules, compiled] = ["node_modules", "bin"].map((name) => join(projectFolder, name));
    const file = this.home.at("kubeconfig");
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
    const path = [this.home.at("bin"), dirname(process.execPath), "/usr/bin", "/bin"];
    this.env = {
      HOME: this.home.path,
      PATH: path.join(delimiter),
      LANG: "C.UTF-8",
      ...{
        GIT_CONFIG_COUNT: "1",
        GIT_CONFIG_KEY_0: `url.${projectFolder}.insteadOf`,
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
      : this.home.at("opennebula-kubernetes");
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
  const cluster = clusterForEach();

  skipWithout("git", "bash");

  it("start Sunstone from a clean clone, and remove the demo", async () => {
    cluster.makesApplied = true;
    const ready = ["oned", "fireedge"].map((name) => ({ name, started: true }));
    const metadata = { namespace: "opennebula-demo" };
    cluster.objects.push(
      objectOf("Pod", "opennebula-0", { metadata, status: { containerStatuses: ready } }),
    );
    const workstation = new Workstation(kubeconfigOf(cluster.address, "kind-opennebula-demo"));
    const [demo = "", remove = ""] = readDemoCommands();
    await workstation.type(`git clone ${repositoryUrl} && cd opennebula-kubernetes && npm ci`);
    const output = await workstation.type(demo, "Press Ctrl+C");
    expect(output).to.match(/Creating a local one with kind[^]*Sunstone +http:\/\/localhost:\d+/);
    expect(await workstation.type(remove)).to.contain("Deleted the demo");
  });
});
