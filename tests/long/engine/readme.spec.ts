import { appendFileSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "chai";
import { findFreeLoadBalancerIp } from "../../support/cluster/loadBalancer";
import { buildEngineEnv, useInstalledEngine } from "../../support/engine/engineProject";
import { expectQuietOutput } from "../../support/engine/output";
import { getWorkstationAddress } from "../../support/hosts/testbed";
import { startRepository } from "../../support/image/packageRepository";
import { kubectl, removeNamespace } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { getTestRegistry } from "../../support/mocha/prerequisites";
import { requireInitialized } from "../../support/mocha/requireInitialized";
import { skipAfterFailure } from "../../support/mocha/skip";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { eventually } from "../../support/util/eventually";
import { findExecutableOnPath } from "../../support/util/findExecutable";
import { readManualCommands } from "../../support/util/manualCommands";
import { readExamples, readReadmeProgram } from "../../support/util/manualExamples";
import { runCommand } from "../../support/util/runCommand";
import { sampleKeys } from "../../support/util/sampleKeys";
import { createTempDir, TempDir } from "../../support/util/tempDir";
import type { KvmHost } from "../cluster/faults/kvmHost";
import { addUnpreparedServer, requireRealHosts } from "../cluster/faults/realCloud";
import { requireLinuxImage, serveMarketplace } from "./hosts/linuxGuest";

const page = "getting-started/deploy.md";
const repositoryUrl = "https://github.com/opennebula-kubernetes/opennebula-kubernetes.git";

/** Replaces text that must occur, so that a reworded page can't drop a value unnoticed. */
function replaceValue(text: string, example: string, value: string): string {
  expect(text).to.contain(example);
  return text.replaceAll(example, value);
}

/** Returns the names before the colons in Pulumi's output, such as those of the stack's outputs. */
const listKeys = (output: string): string[] => output.match(/\b[a-zA-Z]+(?= *: )/g) ?? [];

/** Asserts that the `pulumi up` in a block's output suggests no failure. */
function expectQuietUpdate(output: string): void {
  const update = requireInitialized(/^Previewing update[^]*?^Duration: /m.exec(output)?.[0]);
  // In the output `hypervisorStates`, the key `error` says why a host is pending.
  expectQuietOutput(update.replaceAll(/^[ +-]+error *:/gm, ""));
}

// The tests share one deployment and run in order. The clone has the last commit, not the working tree.
describe("the tutorial, from an empty directory to a guest that reports READY", function () {
  skipAfterFailure(this);
  const remains = new Cleanup();
  const workstation = new TempDir(createTempDir());
  const readBlock = (location: string) => readManualCommands(page, location);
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

  const waitForOutput = (block: string, pattern: RegExp, seconds: number) => {
    const matches = async () => pattern.test(await type(`${block.trim()} || true`));
    return eventually(`${block} prints ${pattern}`, matches, seconds, 10_000);
  };

  it("creates the project", async () => {
    await type(readBlock("Create a project"), ".");
    const { url, keyUrl, version } = await startRepository();
    const packages = JSON.stringify({ packageRepository: url, packageKey: keyUrl });
    const [, privateRegistry = ""] = readExamples(`docs/${page}`);
    const program = readReadmeProgram(
      replaceValue(privateRegistry, "build: {", `build: { network: "host", ...${packages},`),
      `version: "${version}",
      hypervisors: [${JSON.stringify(server.toHypervisorArgs())}],
      enrolment: ${packages},
      // In place of the public marketplace.
      importRanges: ["${getWorkstationAddress()}/32"],`,
    );
    address = requireInitialized(await findFreeLoadBalancerIp());
    workstation.write("cloud/index.ts", replaceValue(program, "192.0.2.50", address));
    appendFileSync(join(server.host.root, "etc/hosts"), `\n${address} one.example.net\n`);
    const registry = requireInitialized(getTestRegistry());
    await type(
      replaceValue(readBlock("Create a project, 2"), "registry.example.net/cloud", registry),
    );
    await type(readBlock("If the registry is private"));
  });

  it("deploys the front-end, with the output that the page shows", async () => {
    const output = await type(readBlock("Deploy the front-end"));
    expect(output).to.contain(`${server.host.name}: Waiting to be enrolled.`);
    expectQuietUpdate(output);
    const text = readFileSync(join(projectRoot, "docs", page), "utf8");
    const sample = requireInitialized(/^Outputs:\n[^]*?^```/m.exec(text)?.[0]);
    expect(listKeys(output)).to.include.members(listKeys(sample));
  });

  it("enrolls the host", async () => {
    const output = await type(readBlock("Add the host"));
    expect(output).to.contain("one-hypervisors").and.not.contain("Waiting to be enrolled");
    expectQuietUpdate(output);
  });

  it("logs in to Sunstone", async () => {
    const output = await type(readBlock("Log in to Sunstone"));
    const [, origin = "", password = "", ca = ""] =
      /(https:\/\/\S+)\/fireedge\/sunstone[^]*Password +(\S+)\nCA +(.+)/.exec(output) ?? [];
    const login = JSON.stringify({ user: "oneadmin", token: password });
    await type(
      `curl -fsS --cacert '${ca}' ${origin}/fireedge/api/auth -H 'Content-Type: application/json' -d '${login}'`,
    );
  });

  it("starts a VM whose guest reports READY", async function () {
    const marketplace = await serveMarketplace(remains, "Debian 12", requireLinuxImage(this));
    // Pods of the test bed don't reach the public marketplace. Enabling one makes oned read it at once.
    const one = "npx opennebula-kubernetes one";
    await type(`${one} bash -ec 'echo ENDPOINT=${marketplace} >/tmp/market
      onemarket update 0 /tmp/market --append; onemarket disable 0; onemarket enable 0'`);
    await waitForOutput(`${one} onemarketapp list`, /Debian 12/, 180);
    await type(readBlock("Start a VM"));
    await waitForOutput(readBlock("Start a VM, 2"), /\bdebian\b.*\brdy\b/, 300);
    // The test image has ifupdown, and the test host emulates its VMs.
    const create = replaceValue(
      readBlock("Start a VM, 3"),
      "NETWORK=YES",
      "NETWORK=YES,NETCFG_TYPE=interfaces",
    );
    await type(`${create.trim()} --raw 'OS=[MACHINE=pc] FEATURES=[ACPI=yes]'`);
    await waitForOutput(`${one} onevm list`, /\bfirst +runn\b/, 180);
    await waitForOutput(readBlock("Start a VM, 4"), /^READY="YES"/m, 600);
  });

  it("finds no problem", async () => {
    expect(await type(readBlock("Verify the deployment"))).to.contain("consistent");
  });

  it("cleans up", async function () {
    requireLinuxImage(this);
    await type(readBlock("Clean up"));
    expect(await server.exec("virsh", "-c", "qemu:///system", "list", "--name")).to.equal("");
    const hasNoVolume = async () => !/ one\//.test(await kubectl(["get", "pv"]));
    await eventually("the volumes are deleted", hasNoVolume);
  });
});
