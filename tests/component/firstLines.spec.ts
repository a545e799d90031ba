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

const address = "https://github.com/opennebula-kubernetes/opennebula-kubernetes.git";

/** A laptop with git, Node, Docker and kind, whose cluster is a stand-in. */
class Laptop {
  private readonly home = new Scratch(temporaryFolder());
  private readonly env: NodeJS.ProcessEnv;

  constructor(kubeconfig: string) {
    const [modules, compiled] = ["node_modules", "bin"].map((name) => join(projectFolder, name));
    const file = this.home.at("kubeconfig");
    this.home.write("kubeconfig", kubeconfig);
    const commands = {
      // The packages are there already, and compiled. CI installs and compiles all of them in a clone of its own.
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
        GIT_CONFIG_VALUE_0: address,
        npm_config_update_notifier: "false",
      },
    };
  }

  /** Types a line, and answers with what it prints until it ends, or says `last` and is interrupted. */
  async type(line: string, last?: string): Promise<string> {
    const cwd = line.startsWith("git clone")
      ? this.home.path
      : this.home.at("opennebula-kubernetes");
    const shell = spawn("bash", ["-c", line], { cwd, env: this.env, detached: true });
    let text = "";
    for (const stream of [shell.stdout, shell.stderr]) {
      stream.on("data", (more: Buffer) => {
        text += more.toString();
        if (last !== undefined && text.includes(last)) interrupt(shell);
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

  it("lead from a clean clone to Sunstone, and back", async () => {
    cluster.makesApplied = true;
    const ready = ["oned", "fireedge"].map((name) => ({ name, started: true }));
    const metadata = { namespace: "opennebula-demo" };
    cluster.objects.push(
      objectOf("Pod", "opennebula-0", { metadata, status: { containerStatuses: ready } }),
    );
    const laptop = new Laptop(kubeconfigOf(cluster.address, "kind-opennebula-demo"));
    const [demo = "", remove = ""] = readDemoCommands();
    await laptop.type(`git clone ${address} && cd opennebula-kubernetes && npm ci`);
    const shown = await laptop.type(demo, "Ctrl+C closes");
    expect(shown).to.match(/kind makes one[^]*Sunstone +http:\/\/localhost:\d+/);
    expect(await laptop.type(remove)).to.contain("The demo is gone");
  });
});
