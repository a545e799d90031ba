import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { emptyHost } from "../../../support/backups/vmBackupHarness";
import { deriveVmPassword } from "../../../support/backups/vmPassword";
import { projectRoot } from "../../../support/projectFiles";
import { FakeCloud } from "../../../support/scripts/fakeCloud";
import { ScriptSandbox } from "../../../support/scripts/scriptSandbox";
import { runCommand } from "../../../support/util/runCommand";
import { useTempDir, createTempDir } from "../../../support/util/tempDir";

// The fake cloud's clock runs 20 times faster, so a real backup has 45 s.
const settings = {
  password: "a-password-of-12",
  keepLast: 2,
  machines: "all",
  server: "one",
  timeoutSeconds: 900,
};
const password = deriveVmPassword(settings.password);
const library = "/usr/local/lib/opennebula-kubernetes";
const fixtures = join(projectRoot, "tests/fixtures");

/**
 * The round in which each fault occurs. The last two rounds have none. No backup job starts while the repository is
 * unavailable.
 */
const schedule = {
  cut: 2,
  hangs: 3,
  away: 4,
  comes: 5,
  locked: 6,
  undeleted: 7,
  rounds: 9,
};

/** The fake cloud that tests/fixtures/restic-cloud.rb reads. */
class ResticCloud extends FakeCloud {
  constructor(private readonly repositories: string) {
    super();
    this.hosts.set("1", { fields: { NAME: "kvm2", STATE: "2" }, template: {} });
    for (const id of ["1", "2", "3", "4", "5"]) this.addVm(id, `vm${id}`, { host: Number(id) % 2 });
  }

  override toJSON(): object {
    const { repositories } = this;
    const rounds = Object.entries(schedule).map(([event, round]): [string, number] => [
      event,
      round > schedule.away ? round - 1 : round,
    ]);
    const extra = { repositories, password, disks: createTempDir(), rounds: 0 };
    return { ...super.toJSON(), ...extra, history: Object.fromEntries(rounds) };
  }
}

describe("repeated VM backups with injected faults", function () {
  this.timeout(1_200_000);
  const scripts = ScriptSandbox.forSuite("ruby", "restic");
  const scratch = useTempDir();
  const repository = (): string => scripts.path("/var/lib/one/vm-backup/repositories/job_100");

  /**
   * Runs all rounds, with local processes in place of the hypervisors' processes. The repository is unavailable in one
   * round. Before another round, a process that holds the exclusive lock is killed.
   */
  const runRounds = () =>
    scripts.script(
      `mkdir -p ~/.one ~/.ssh /tmp/bin && echo key | tee ~/.one/one_key >~/.ssh/id_rsa && echo oneadmin:secret >~/.one/one_auth
      printf '#!/bin/bash\\n[[ $* != *" ruby "* ]] || exec echo "$HOST"\\nhostname; ps -C restic -o pid= || true\\n' >/tmp/bin/ssh
      chmod +x /tmp/bin/* && export PATH=/tmp/bin:$PATH LIBRARY=${library}
      cat >/tmp/settings
      repository=/var/lib/one/vm-backup/repositories/job_100
      for ((round = 1; round <= ${schedule.rounds}; round++)); do
        echo "== round $round"
        ((round != ${schedule.away})) || mv $repository /tmp/away
        if ((round == ${schedule.locked})); then
          RESTIC_PASSWORD=${password} restic -q -r $repository check --read-data >/dev/null 2>&1 &
          until compgen -G "$repository/locks/*" >/dev/null; do sleep 0.01; done
          kill -KILL $!
        fi
        sleep 1.1
        ruby -r socket -r "$FIXTURE" -e 'def Socket.gethostname = "one-0"
          load "${library}/caretaker.rb"' -- back-up run "$(date +%s)" </tmp/settings 2>&1 || true
        ((round != ${schedule.away})) || mv /tmp/away $repository
      done`,
      JSON.stringify(settings),
      {
        HOST: JSON.stringify(emptyHost),
        CLOUD: scratch.resolve("cloud"),
        FIXTURE: join(fixtures, "played.rb"),
        PLAY: join(fixtures, "restic-cloud.rb"),
      },
      1100,
    );

  const restic = async (path: string, ...args: string[]): Promise<string> => {
    const env = { ...process.env, RESTIC_PASSWORD: password, RESTIC_FROM_PASSWORD: password };
    const all = ["--quiet", "--repo", path, ...args];
    const { code, stdout, stderr } = await runCommand("restic", all, { env, seconds: 300 });
    expect(code, stderr).to.equal(0);
    return stdout;
  };

  const readDiskUsage = async (path: string): Promise<number> =>
    parseInt((await runCommand("du", ["-sk", path])).stdout, 10);

  it("leave exactly the latest backups of each VM, and no orphaned data", async () => {
    const cloud = new ResticCloud(scripts.path("/var/lib/one/vm-backup/repositories"));
    scratch.write("cloud", JSON.stringify(cloud));
    const { stdout } = await runRounds();
    cloud.read(readFileSync(scratch.resolve("cloud"), "utf8"));
    const [, ...rounds] = stdout.split(/== round \d+\n/);
    expect(rounds[schedule.hangs - 1]).to.contain(
      "failed: vm4 (4): its backup was canceled after 900 s",
    );
    expect(rounds[schedule.away - 1]).to.contain("job_100 of datastore 101 can't be opened");
    expect(rounds.at(-1)).not.to.contain("failed");

    const images = [...cloud.images.values()].map(({ fields }) => fields);
    const vmIds = images.map(({ VMS }) => /\d+/.exec(JSON.stringify(VMS))?.[0]).sort();
    expect(vmIds).to.deep.equal(["1", "1", "2", "2", "3", "3", "4", "4", "5", "5", "6", "6"]);
    await restic(repository(), "check", "--read-data");
    const snapshots = JSON.parse(await restic(repository(), "snapshots", "--json")) as {
      short_id: string;
    }[];
    expect(snapshots.map((snapshot) => snapshot.short_id).sort()).to.deep.equal(
      images.map(({ SOURCE }) => SOURCE).sort(),
    );

    const copy = createTempDir();
    await restic(copy, "init", "--from-repo", repository(), "--copy-chunker-params");
    await restic(copy, "copy", "--from-repo", repository());
    expect((await readDiskUsage(repository())) / (await readDiskUsage(copy))).to.be.below(1.3);
  });
});
