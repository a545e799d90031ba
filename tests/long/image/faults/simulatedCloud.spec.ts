import { expect } from "chai";
import { backupEnvironment, repositoryEnvironment } from "../../../image/support/backupRepository";
import { BusyFrontEnd } from "../../../image/support/busyFrontEnd";
import { requireDocker } from "../../../support/image/docker";
import { getConfiguredRepository } from "../../../support/image/packageRepository";
import { getImageForVersion } from "../../../support/image/testImage";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipBecause } from "../../../support/mocha/skip";
import { createRandom, pickRandom } from "../../../support/util/random";
import type { Cloud } from "../../histories/cloud";
import { expectCheckFindsMisplacedVms } from "../../histories/misplacedVms";
import { Operator } from "../../histories/operator";
import { type Outcome, runScenarios } from "../../histories/scenarioRunner";
import { VmUsers } from "../../histories/vmUsers";
import { frontEndFaults } from "./frontEndFaults";
import { getSimulatedCloud, hostState, simulation } from "./simulation";

const previousVersion = process.env["OPENNEBULA_TEST_FORMER_VERSION"];
const names = Array.from({ length: 6 }, (_, index) => `kvm${index}`);

interface Backup {
  readonly snapshot: string;
  readonly image: string;
  /** Number of user creations that were acknowledged before the backup started. */
  readonly users: number;
}

/** An operation on the front-end, or a fault. */
interface Step {
  readonly name: string;
  readonly isApplicable?: () => boolean;
  readonly run: (chance: () => number) => Promise<void>;
}

describe("simulated cloud under random upgrades, restores and faults", function () {
  this.timeout(24 * 3_600_000);
  let frontEnd: BusyFrontEnd;
  const remains = new Cleanup();
  let cloud: Cloud;
  let images: readonly string[] = [];
  const backups: Backup[] = [];

  before(async function () {
    await requireDocker(this);
    const repository = getConfiguredRepository();
    if (repository === undefined || previousVersion === undefined) {
      skipBecause(this, "it needs OpenNebula's packages, and OPENNEBULA_TEST_FORMER_VERSION");
    }
    images = [
      await getImageForVersion(previousVersion),
      await getImageForVersion(repository.version),
    ];
    frontEnd = await BusyFrontEnd.start({
      megabytes: 512,
      image: images[0],
      environment: simulation,
    });
    remains.add(() => frontEnd.remove());
    cloud = await getSimulatedCloud(frontEnd.pod);
    await cloud.populate(names, names.length);
  });

  after(() => remains.run());

  const operations: readonly Step[] = [
    { name: "a backup is created and verified", run: backUp },
    {
      name: "OpenNebula is upgraded",
      isApplicable: () => frontEnd.pod.image === images[0],
      run: upgrade,
    },
    { name: "a backup is restored", isApplicable: () => backups.length > 0, run: restore },
    { name: "an `up` with an invalid setting fails", run: failToStart },
  ];
  const steps: readonly Step[] = [
    ...frontEndFaults
      .filter(({ name }) => !/volume is lost|upgrade|database/.test(name))
      .map(({ name, inject }) => ({
        name,
        run: (chance: () => number) => inject(frontEnd, chance()),
      })),
    ...operations,
  ];

  async function backUp(): Promise<void> {
    const users = frontEnd.writers.acknowledged.length;
    const retention = { OPENNEBULA_BACKUP_RETENTION: "--keep-last 20" };
    const { code, stdout, stderr } = await frontEnd.pod.run("backup", {
      ...backupEnvironment,
      ...retention,
    });
    expect(code, stderr).to.equal(0);
    const { snapshot } = JSON.parse(/^result: (.*)$/m.exec(stdout)?.[1] ?? "{}") as Backup;
    await frontEnd.verifyBackup();
    backups.push({ snapshot, users, image: frontEnd.pod.image });
  }

  async function upgrade(chance: () => number): Promise<void> {
    await frontEnd.down("ends");
    frontEnd.pod.image = images[1] ?? "";
    if (chance() < 0.5) await frontEnd.interrupt("database", chance() * 5000);
    await frontEnd.up();
  }

  async function restore(chance: () => number): Promise<void> {
    const backup = pickRandom(backups.slice(-5), chance);
    await frontEnd.writers.stop();
    await frontEnd.down("killed");
    await frontEnd.pod.asRoot(`rm -rf /pod/truth && cp -a /pod/${hostState} /pod/truth`);
    await frontEnd.loseVolume();
    frontEnd.pod.image = backup.image;
    const { code, stderr } = await frontEnd.pod.run("restore", {
      ...repositoryEnvironment,
      OPENNEBULA_RESTORE_REQUEST: `${backup.snapshot} ${chance()}`,
      OPENNEBULA_RESTORE_SNAPSHOT: backup.snapshot,
    });
    expect(code, stderr).to.equal(0);
    await frontEnd.pod.asRoot(
      `mkdir -p /pod/${hostState} && cp -a /pod/truth/. /pod/${hostState}/`,
    );
    frontEnd.writers.forgetAfter(backup.users);
    await frontEnd.up();
    await frontEnd.writers.start();
    await new Operator(cloud).reconcile();
  }

  /** Starts the pod with a setting for a nonexistent file, which must fail, and then without the setting. */
  async function failToStart(): Promise<void> {
    await frontEnd.down("ends");
    await frontEnd.pod.write("settings/settings", "set /etc/one/none.conf NONE 1\n");
    const { code, stderr } = await frontEnd.pod.run("prepare", simulation);
    expect(code, stderr).to.equal(1);
    await frontEnd.pod.asRoot("rm /pod/settings/settings");
    await frontEnd.up();
  }

  async function play(chance: () => number): Promise<Outcome> {
    const faults = 3;
    for (let fault = 0; fault < faults; fault++) {
      const applicable = steps.filter(({ isApplicable }) => isApplicable?.() ?? true);
      const step = pickRandom(applicable, chance);
      process.stdout.write(`${step.name}\n`);
      await runStep(step, chance);
    }
    return { faults };
  }

  /**
   * Runs a step and checks the invariants. Users keep operating their VMs, except during a restore, which would discard
   * their changes.
   */
  async function runStep({ run, name }: Step, chance: () => number): Promise<void> {
    const owners = new VmUsers(cloud, names, `h${Math.floor(chance() * 1e9)}`, chance);
    const operator = new Operator(cloud);
    if (!name.includes("restored")) owners.start();
    await run(chance);
    await frontEnd.waitForWrites(5);
    await owners.stop();
    await operator.settle();
    expect(await frontEnd.writers.findLost()).to.deep.equal([]);
    expect(await owners.findLost(operator.failedVms)).to.deep.equal([]);
    expect(await cloud.readSplitBrains()).to.equal("");
    await expectCheckFindsMisplacedVms(cloud, chance);
  }

  for (const [seed, step] of operations.entries()) {
    it(`loses no acknowledged write and runs no VM twice if ${step.name}`, () =>
      runStep(step, createRandom(seed)));
  }

  it("does so in random sequences", () => runScenarios("changes", 1, play));
});
