import { appendFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "chai";
import { findFreeLoadBalancerIp } from "../../support/cluster/loadBalancer";
import { buildEngineEnv, useInstalledEngine } from "../../support/engine/engineProject";
import { expectQuietOutput } from "../../support/engine/output";
import { startRepository } from "../../support/image/packageRepository";
import { removeNamespace } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { getTestRegistry } from "../../support/mocha/prerequisites";
import { requireInitialized } from "../../support/mocha/requireInitialized";
import { skipAfterFailure } from "../../support/mocha/skip";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { eventually } from "../../support/util/eventually";
import { findExecutableOnPath } from "../../support/util/findExecutable";
import { readManualCommands } from "../../support/util/manualCommands";
import { readReadmeProgram } from "../../support/util/manualExamples";
import { runCommand } from "../../support/util/runCommand";
import { sampleKeys } from "../../support/util/sampleKeys";
import { createTempDir, TempDir } from "../../support/util/tempDir";
import type { KvmHost } from "../cluster/faults/kvmHost";
import { addUnpreparedServer, requireRealHosts } from "../cluster/faults/realCloud";

const repositoryUrl = "https://github.com/opennebula-kubernetes/opennebula-kubernetes.git";

/** Replaces text that must occur, so that a reworded README can't drop a value unnoticed. */
function replaceValue(text: string, example: string, value: string): string {
  expect(text).to.contain(example);
  return text.replaceAll(example, value);
}

// The tests share one deployment and run in order. The clone has the last commit, not the working tree.
describe("the README's path to a running VM", function () {
  skipAfterFailure(this);
  const remains = new Cleanup();
  const workstation = new TempDir(createTempDir());
  const create = readManualCommands("getting-started/deploy.md", "Create a project");
  const deploy = readManualCommands("getting-started/deploy.md", "Deploy");
  const use = readManualCommands("getting-started/deploy.md", "Log in to Sunstone and start a VM");
  let server: KvmHost;
  let address: string;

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
    await type(create, ".");
    const { url, keyUrl, version } = await startRepository();
    const packages = JSON.stringify({ packageRepository: url, packageKey: keyUrl });
    const program = readReadmeProgram(`
      version: "${version}",
      image: { build: { registry: config.require("registry"), network: "host", ...${packages} } },
      hypervisors: [${JSON.stringify(server.toHypervisorArgs())}],
      enrolment: ${packages},`);
    address = requireInitialized(await findFreeLoadBalancerIp());
    workstation.write("cloud/index.ts", replaceValue(program, "192.0.2.50", address));
    appendFileSync(join(server.host.root, "etc/hosts"), `\n${address} one.example.net\n`);
  });

  it("deploys the front-end and enrolls the host", async () => {
    const output = await type(
      replaceValue(deploy, "registry.example.net/cloud", requireInitialized(getTestRegistry())),
    );
    const [first = "", second = ""] = output.match(/^Previewing update[^]*?^Duration: /gm) ?? [];
    expect(first).to.contain(`${server.host.name}: Waiting to be enrolled.`);
    expect(second).to.contain("one-hypervisors").and.not.contain("Waiting to be enrolled");
    // In the output `hypervisorStates`, the key `error` says why a host is pending.
    expectQuietOutput((first + second).replaceAll(/^[ +-]+error *:/gm, ""));
  });

  it("logs in, and starts a VM", async () => {
    const output = await type(use);
    const [, origin = "", password = ""] =
      /(http:\/\/\S+)\/fireedge\/sunstone[^]*Password +(\S+)/.exec(output) ?? [];
    const login = await fetch(`${origin.replace("one.example.net", address)}/fireedge/api/auth`, {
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
