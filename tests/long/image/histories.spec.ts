import { expect } from "chai";
import { BusyFrontEnd } from "../../image/busyFrontEnd";
import { backupEnvironment, repositoryPlace } from "../../image/repositoryPlace";
import { oneOf } from "../../support/chances";
import { needDocker } from "../../support/docker";
import { Remains } from "../../support/remains";
import { namedRepository } from "../../support/repository";
import { skipBecause } from "../../support/skip";
import { imageWith } from "../../support/testImage";
import { Cloud } from "../histories/cloud";
import { type Outcome, playHistories } from "../histories/histories";
import { expectJudged } from "../histories/judge";
import { Operator } from "../histories/operator";
import { Owners } from "../histories/owners";
import { disturbances } from "./disturbances";

const previousVersion = process.env["OPENNEBULA_TEST_FORMER_VERSION"];
const names = Array.from({ length: 6 }, (_, index) => `kvm${index}`);
const simulation = { OPENNEBULA_SIMULATION: "yes" };
/** The state of the simulated hypervisors. A real hypervisor keeps its state when the front-end's volume is lost. */
const hostState = "data/home/datastores/.simulation";

interface Backup {
  readonly snapshot: string;
  readonly image: string;
  /** Number of user creations that were acknowledged before the backup started. */
  readonly users: number;
}

/** An operation on the front-end, or a fault. */
interface Step {
  readonly name: string;
  readonly fits?: () => boolean;
  readonly happen: (chance: () => number) => Promise<void>;
}

describe("simulated cloud under random upgrades, restores and faults", function () {
  this.timeout(24 * 3_600_000);
  let frontEnd: BusyFrontEnd;
  const remains = new Remains();
  let cloud: Cloud;
  let images: readonly string[] = [];
  const backups: Backup[] = [];

  before(async function () {
    await needDocker(this);
    const repository = namedRepository();
    if (repository === undefined || previousVersion === undefined) {
      skipBecause(this, "it needs OpenNebula's packages, and OPENNEBULA_TEST_FORMER_VERSION");
    }
    images = [await imageWith(previousVersion), await imageWith(repository.version)];
    frontEnd = await BusyFrontEnd.begin({
      megabytes: 512,
      image: images[0],
      environment: simulation,
    });
    remains.add(() => frontEnd.end());
    const address = await frontEnd.pod.address();
    const asOneadmin = "setpriv --reuid=9869 --regid=9869 --clear-groups bash -euo pipefail -s";
    const run = async (script: string): Promise<string> =>
      (await frontEnd.pod.asRoot(`cd /pod/${hostState} && ${asOneadmin}`, script)).trim();
    const check = async (): Promise<string> => (await frontEnd.pod.run("check")).stdout;
    cloud = new Cloud({ address, password: frontEnd.pod.password, run, check });
    await cloud.furnish(names, names.length);
  });

  after(() => remains.remove());

  const steps: readonly Step[] = [
    ...disturbances
      .filter(({ name }) => !/volume is lost|upgrade|database/.test(name))
      .map(({ name, happen }) => ({
        name,
        happen: (chance: () => number) => happen(frontEnd, chance()),
      })),
    { name: "a backup is created and verified", happen: backUp },
    {
      name: "OpenNebula is upgraded",
      fits: () => frontEnd.pod.image === images[0],
      happen: upgrade,
    },
    { name: "a backup is restored", fits: () => backups.length > 0, happen: restore },
    { name: "an `up` with an invalid setting fails", happen: failToStart },
  ];

  async function backUp(): Promise<void> {
    const users = frontEnd.history.acknowledged.length;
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
    if (chance() < 0.5) await frontEnd.cut("database", chance() * 5000);
    await frontEnd.up();
  }

  async function restore(chance: () => number): Promise<void> {
    const backup = oneOf(backups.slice(-5), chance);
    await frontEnd.history.stop();
    await frontEnd.down("killed");
    await frontEnd.pod.asRoot(`rm -rf /pod/truth && cp -a /pod/${hostState} /pod/truth`);
    await frontEnd.loseVolume();
    frontEnd.pod.image = backup.image;
    const { code, stderr } = await frontEnd.pod.run("restore", {
      ...repositoryPlace,
      OPENNEBULA_RESTORE_REQUEST: `${backup.snapshot} ${chance()}`,
      OPENNEBULA_RESTORE_SNAPSHOT: backup.snapshot,
    });
    expect(code, stderr).to.equal(0);
    await frontEnd.pod.asRoot(
      `mkdir -p /pod/${hostState} && cp -a /pod/truth/. /pod/${hostState}/`,
    );
    frontEnd.history.forgetAfter(backup.users);
    await frontEnd.up();
    await frontEnd.history.start();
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
      const applicable = steps.filter(({ fits }) => fits?.() ?? true);
      const step = oneOf(applicable, chance);
      process.stdout.write(`${step.name}\n`);
      await runStep(step, chance);
    }
    return { faults };
  }

  /**
   * Runs a step and checks the invariants. Users keep operating their VMs, except during a restore, which would discard
   * their changes.
   */
  async function runStep({ happen, name }: Step, chance: () => number): Promise<void> {
    const owners = new Owners(cloud, names, `h${Math.floor(chance() * 1e9)}`, chance);
    const operator = new Operator(cloud);
    if (!name.includes("restored")) owners.start();
    await happen(chance);
    await frontEnd.history.advance(5);
    await owners.stop();
    await operator.settle();
    expect(await frontEnd.history.findLost()).to.deep.equal([]);
    expect(await owners.lost(operator.refused)).to.deep.equal([]);
    expect(await cloud.doubles()).to.equal("");
    await expectJudged(cloud, chance);
  }

  it("loses no acknowledged write and runs no VM twice", () => playHistories("changes", 10, play));
});
