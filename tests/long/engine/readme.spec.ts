import { readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "chai";
import { buildEngineEnv, useInstalledEngine } from "../../support/engine/engineProject";
import { expectQuietOutput } from "../../support/engine/output";
import { eventually } from "../../support/image/docker";
import { startRepository } from "../../support/image/packageRepository";
import { removeNamespace } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { getTestRegistry } from "../../support/mocha/prerequisites";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { findExecutableOnPath } from "../../support/util/findExecutable";
import { runCommand } from "../../support/util/runCommand";
import { sampleKeys } from "../../support/util/sampleKeys";
import { createTempDir, TempDir } from "../../support/util/tempDir";
import type { KvmHost } from "../cluster/faults/kvmHost";
import { addUnpreparedServer, requireRealHosts } from "../cluster/faults/realCloud";

const repositoryUrl = "https://github.com/opennebula-kubernetes/opennebula-kubernetes.git";

/** Returns the shell blocks of the README's section "Install and deploy". */
function readBlocks(): string[] {
  const readme = readFileSync(join(projectRoot, "README.md"), "utf8");
  const [section = ""] = /^## Install and deploy$[^]*?^## /m.exec(readme) ?? [];
  return [...section.matchAll(/^```sh\n([^]*?)^```$/gm)].map(([, block = ""]) => block);
}

/** Replaces text that must occur, so that a reworded README can't drop a value unnoticed. */
function replaceValue(text: string, example: string, value: string): string {
  expect(text).to.contain(example);
  return text.replace(example, value);
}

// The tests share one deployment and run in order. The clone has the last commit, not the working tree.
describe("the README's path to a running VM", () => {
  const remains = new Cleanup();
  const workstation = new TempDir(createTempDir());
  const [create = "", deploy = "", use = ""] = readBlocks();
  let server: KvmHost;

  useTools("git", "ssh");
  before(async function () {
    await requireRealHosts(this);
    useInstalledEngine();
    server = await addUnpreparedServer(remains);
    remains.add(() => removeNamespace("one"));
    // In place of the user's DNS and SSH configuration.
    const options = [
      `HostName=${server.host.address}`,
      `IdentityFile=${workstation.write("key", sampleKeys.pkcs1.privateKey, 0o600)}`,
      `UserKnownHostsFile=${workstation.write("known_hosts", `* ${server.host.readHostKey()}`)}`,
    ].map((option) => `-o ${option}`);
    const ssh = `${findExecutableOnPath("ssh", process.env) ?? ""} -F none ${options.join(" ")}`;
    workstation.write("bin/ssh", `#!/bin/sh\nexec ${ssh} "$@"\n`, 0o755);
  });
  after(() => remains.run());

  async function type(block: string, directory = "cloud"): Promise<string> {
    const env = {
      ...process.env,
      ...buildEngineEnv(workstation.path),
      PATH: [workstation.resolve("bin"), process.env["PATH"]].join(delimiter),
      GIT_CONFIG_COUNT: "1",
      GIT_CONFIG_KEY_0: `url.${projectRoot}.insteadOf`,
      GIT_CONFIG_VALUE_0: repositoryUrl,
    };
    const options = { cwd: workstation.resolve(directory), env, seconds: 1100 };
    const script = `exec 2>&1\n${block}`;
    const { code, stdout } = await runCommand("bash", ["-eo", "pipefail", "-c", script], options);
    expect(code, stdout).to.equal(0);
    return stdout;
  }

  it("creates the project", async () => {
    expect(readBlocks()).to.have.length(3);
    const { url, keyUrl, version } = await startRepository();
    const packages = { packageRepository: url, packageKey: keyUrl };
    const build = JSON.stringify({ registry: getTestRegistry(), network: "host", ...packages });
    const hosts = `[${JSON.stringify(server.toHypervisorArgs())}], enrolment: ${JSON.stringify(packages)}`;
    let block = replaceValue(create, '"7.4.0"', JSON.stringify(version));
    block = replaceValue(block, '{ registry: "registry.example.net/cloud" }', build);
    block = replaceValue(block, '[{ name: "kvm1.example.net" }]', hosts);
    await type(block, ".");
  });

  it("deploys the front-end and enrolls the host", async () => {
    const output = await type(deploy);
    const [first = "", second = ""] = output.match(/^Previewing update[^]*?^Duration: /gm) ?? [];
    expect(first).to.contain(`${server.host.name}: Waiting to be enrolled.`);
    expect(second).to.contain("one-hypervisors").and.not.contain("Waiting to be enrolled");
    expectQuietOutput(first + second);
  });

  it("logs in, and starts a VM", async () => {
    const output = await type(use);
    const [, origin = "", password = ""] =
      /(http:\/\/\S+)\/fireedge\/sunstone[^]*Password +(\S+)/.exec(output) ?? [];
    const login = await fetch(`${origin}/fireedge/api/auth`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({ user: "oneadmin", token: password }),
    });
    expect(login.status, output).to.equal(200);
    const list = use.trim().split("\n").at(-1) ?? "";
    await eventually("the VM runs", async () => /\bfirst +runn\b/.test(await type(list)), 90);
    expect(await server.exec("virsh", "-c", "qemu:///system", "list", "--name")).to.equal("one-0");
  });
});
