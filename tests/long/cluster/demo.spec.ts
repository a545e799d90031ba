import { spawn } from "node:child_process";
import { once } from "node:events";
import { delimiter } from "node:path";
import { expect } from "chai";
import { shell } from "../../../components/util";
import { buildCliArgs } from "../../support/cluster/frontEndCli";
import { docker, dockerCommand } from "../../support/image/docker";
import {
  getConfiguredRepository,
  getPackageBuildArgs,
  type PackageRepository,
} from "../../support/image/packageRepository";
import { findKubeObject, removeNamespace } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { getTestRegistry } from "../../support/mocha/prerequisites";
import { requireInitialized } from "../../support/mocha/requireInitialized";
import { skipAfterFailure, skipBecause } from "../../support/mocha/skip";
import { Browser, getBrowserSkipReason } from "../../support/servers/browser";
import { logIn } from "../../support/servers/sunstone";
import { eventually } from "../../support/util/eventually";
import { runForOutput } from "../../support/util/runCommand";
import { createTempDir, TempDir } from "../../support/util/tempDir";

const namespace = "opennebula-demo";

/** Returns an environment in which `docker build` installs from this repository. `demo` has no flag for a mirror. */
function buildDemoEnv(repository: PackageRepository): NodeJS.ProcessEnv {
  const { PATH = "" } = process.env;
  const args = Object.entries(getPackageBuildArgs(repository)).map(
    ([name, value]) => `--build-arg=${name}=${value}`,
  );
  const directory = new TempDir(createTempDir());
  const script = shell`#!/bin/sh
    [ "$1" != build ] || set -- "$@" --network host ${args}
    PATH=${PATH} DOCKER_BUILDKIT=1 exec ${dockerCommand} "$@"`;
  directory.write("docker", script, 0o755);
  // A separate configuration directory hides the developer's own demo cluster.
  return {
    ...process.env,
    PATH: directory.path + delimiter + PATH,
    XDG_CONFIG_HOME: directory.path,
  };
}

describe("`demo` on an existing cluster", function () {
  this.timeout(1_800_000);
  skipAfterFailure(this);
  const remains = new Cleanup();
  let env: NodeJS.ProcessEnv;
  let args: string[];

  before(async function () {
    const repository = getConfiguredRepository();
    if (repository === undefined) skipBecause(this, "it needs OpenNebula's packages");
    const skipReason = getBrowserSkipReason();
    if (skipReason !== undefined) skipBecause(this, skipReason);
    expect(await findKubeObject(["namespace", namespace]), "an earlier demo").to.equal(undefined);
    remains.add(() => removeNamespace(namespace));
    env = buildDemoEnv(repository);
    const registry = `${requireInitialized(getTestRegistry())}/demo`;
    // `demo` would reuse the image of an earlier run, which may have other packages.
    const images = await docker(["images", "--format={{.Repository}}:{{.Tag}}", `${registry}/*`]);
    for (const image of images.match(/\S+/g) ?? []) await docker(["rmi", image]);
    args = buildCliArgs("demo", `--registry=${registry}`, `--opennebula=${repository.version}`);
  });
  after(() => remains.run());

  /** Runs `demo`, uses the printed login in Chromium, presses Ctrl+C, and returns the command's output. */
  async function visitDemo(): Promise<string> {
    const demo = spawn(process.execPath, args, { env });
    const closed = once(demo, "close");
    let output = "";
    for (const stream of [demo.stdout, demo.stderr]) {
      stream.on("data", (chunk: Buffer) => (output += chunk.toString()));
    }
    try {
      // The line after the hint reports the simulated cloud, or why it is missing.
      const hasReported = () =>
        Promise.resolve(demo.exitCode !== null || /Ctrl\+C.*\n.+\n/.test(output));
      await eventually("the demo has its hosts and VMs", hasReported, 1500);
      expect(output, output).to.contain("100 simulated hosts and 300 VMs");
      await browseHosts(output);
    } finally {
      demo.kill("SIGINT");
    }
    expect(await closed, output).to.deep.equal([0, null]);
    return output;
  }

  it("builds the image, and prints a login for Sunstone", async () => {
    expect(await visitDemo()).to.contain("Building image");
  });

  it("reconnects on a second run, and adds no host or VM", async () => {
    expect(await visitDemo()).not.to.contain("Building image");
  });

  it("is deleted before Kubernetes would recheck the namespace", async () => {
    await runForOutput(process.execPath, buildCliArgs("demo", "--delete"), { env, seconds: 180 });
    expect(await findKubeObject(["namespace", namespace])).to.equal(undefined);
  });
});

/** Logs in with the URL, user and password in the demo's output, and waits for a simulated host in the host list. */
async function browseHosts(output: string): Promise<void> {
  const [, url = "", user = "", password = ""] =
    /Sunstone +(\S+)\nUser +(\S+)\nPassword +(\S+)/.exec(output) ?? [];
  const { origin } = new URL(url);
  const browser = await Browser.create();
  try {
    const page = await logIn(browser, origin, user, password);
    await page.goto(`${origin}/fireedge/sunstone/host`);
    await page
      .getByText(/-kvm-\d+/)
      .first()
      .waitFor();
  } finally {
    await browser.close();
  }
}
