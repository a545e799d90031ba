import { expect } from "chai";
import { packageRoot } from "../../../components/util";
import type { OnedAccess } from "../../image/support/xmlRpc";
import { coreServices, lowCpuServices, quickStart, slowProbes } from "../cluster/replicaSettings";
import { Writers } from "../cluster/writers";
import { getConfiguredRepository } from "../image/packageRepository";
import { compileCommit } from "../image/release";
import { buildImageOfCommit } from "../image/testImage";
import { requireInitialized } from "../mocha/requireInitialized";
import { skipBecause } from "../mocha/skip";
import { EngineProject, getTestImageConfig, withoutTls } from "./engineProject";
import { readLoadBalancerIp } from "./planEffects";

type Config = Readonly<Record<string, string>>;

/** A real OpenNebula that plain Pulumi deploys with an earlier release's component and image, and then updates. */
export class UpgradedCloud {
  readonly password = "A-password-of-the-upgraded-cloud";
  private deployed: EngineProject | undefined;
  private previousImage = "";
  private readonly writers: Writers[] = [];

  private constructor(
    private readonly name: string,
    private readonly release: string,
  ) {}

  /** Deploys the cloud for a suite, in the namespace `name`. */
  static forSuite(
    name: string,
    release: string,
    config: Config | (() => Promise<Config>),
  ): UpgradedCloud {
    const cloud = new UpgradedCloud(name, release);
    before(async function () {
      if (getConfiguredRepository() === undefined) {
        skipBecause(this, "the stub oned neither replicates nor uses a database client library");
      }
      await cloud.deploy(typeof config === "function" ? await config() : config);
    });
    after(() => cloud.deployed?.remove(name));
    return cloud;
  }

  get project(): EngineProject {
    return requireInitialized(this.deployed);
  }

  /** Selects the current component and image for the next update. */
  async useCurrentRelease(): Promise<void> {
    this.project.installSources(packageRoot());
    await this.project.configure({ ...(await getTestImageConfig()), ...withoutTls });
  }

  /** Selects the earlier release's image for the next update. */
  usePreviousImage(): Promise<void> {
    return this.project.configure({ "image.reference": this.previousImage });
  }

  /** Returns oneadmin's access to the API through the load balancer. */
  async getAccess(): Promise<OnedAccess> {
    return { address: await readLoadBalancerIp(this.name), password: this.password };
  }

  /** Runs `pulumi up` while clients write, and checks that no write of this or an earlier update is lost. */
  async updateWhileWriting(): Promise<{ output: string; pauseSeconds: number }> {
    const options = { prefix: `update-${this.writers.length}`, interval: 800 };
    const writers = new Writers(await this.getAccess(), options);
    this.writers.push(writers);
    await writers.start();
    const start = Date.now();
    const update = this.project.stack.up().then(async ({ stdout }) => {
      await writers.advance(1);
      return stdout;
    });
    const output = await update.finally(() => writers.stop());
    const pauses = writers.listPausesSince(start);
    const summary = pauses.map((pause) => pause.toFixed(1)).join(", ") || "at most 1";
    process.stdout.write(`      ${writers.acknowledged.length} writes, paused for ${summary} s\n`);
    for (const earlier of this.writers) expect(await earlier.findLost()).to.deep.equal([]);
    return { output, pauseSeconds: Math.max(0, ...pauses) };
  }

  private async deploy(config: Config): Promise<void> {
    this.previousImage = (await buildImageOfCommit(this.release)).reference;
    const image = { "image.reference": this.previousImage };
    const project = await EngineProject.withFrontEnd(this.name, image, {});
    this.deployed = project;
    project.installSources(await compileCommit(this.release));
    await project.configureSecret("credentials.oneadminPassword", this.password);
    await project.configure({ "storage.datastores.accessMode": "ReadWriteMany", ...config });
    project.setInput("services", { ...lowCpuServices, ...coreServices });
    project.setInput("settings", [...quickStart, ...slowProbes(60, "STATE_VM", "EXEC_VM")]);
    await project.stack.up();
  }
}
