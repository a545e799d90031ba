import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { skipBecause } from "../../../support/mocha/skip";
import { useTools } from "../../../support/mocha/tools";
import { projectRoot } from "../../../support/projectFiles";
import { getRubyForkServer } from "../../../support/scripts/rubyForkServer";
import { runCommand } from "../../../support/util/runCommand";
import { TempDir, createTempDir } from "../../../support/util/tempDir";

/** The result of a Ruby test, as tests/caretaker/support.rb writes it. */
interface Outcome {
  skipped: boolean;
  text: string | null;
}

/** The tools that a test file needs besides Bash, Minitest and Nokogiri. */
const toolsByFile: Readonly<Record<string, string>> = {
  abandoned_allocations: "qemu-img",
  address_cache: "gcc",
  backup_set: "rsync sqlite3",
  broken_chains: "gem:webrick",
  ceph_backups: "gem:webrick",
  chains: "qemu-img",
  check: "qemu-img",
  checksums: "jq",
  commands: "gem:aws-sdk-s3 gem:webrick",
  confinement: "qemu-img restic",
  copies_of_disks: "qemu-img",
  copies: "gem:aws-sdk-s3",
  drivers: "flock qemu-img ssh-add ssh-agent ssh-keygen",
  failover: "gem:webrick",
  failover_attempts: "gem:webrick",
  failover_sequences: "gem:webrick",
  fencing_handover: "jq",
  findings: "qemu-img",
  histories: "qemu-img",
  images: "jq restic sqlite3",
  imports: "bunzip2 bzip2 curl gem:rexml/document gem:webrick gunzip qemu-img unxz xz",
  key: "sqlite3",
  large_packets: "ip nsenter ping unshare",
  leaving: "pkill",
  leftovers: "qemu-img",
  merges: "gem:webrick qemu-img",
  monitor_address: "ssh-agent",
  network_hook: "flock",
  nfs_mounts: "gem:webrick",
  overlays: "qemu-img",
  paths: "ssh-agent",
  pod_drain: "flock",
  quotas: "gem:webrick",
  real_output: "fence_redfish",
  remains: "gem:aws-sdk-s3 gem:webrick",
  removed_backup_inputs: "gem:webrick",
  removed_drivers: "pgrep",
  reported_errors: "gem:webrick",
  repositories: "gem:webrick",
  repository_users: "hostname",
  restore_test_opt_out: "gem:webrick qemu-img",
  restored_template: "gem:webrick",
  restored: "jq rsync sqlite3",
  restores: "gem:webrick qemu-img",
  retention: "cc sqlite3",
  room: "gem:webrick qemu-img",
  rounds: "gem:webrick qemu-img",
  saturated_leader: "sqlite3",
  saved_disk: "qemu-img",
  site_restore: "gem:webrick qemu-img restic",
  sqlite_copy: "jq sqlite3",
  state_repair: "qemu-img",
  storage: "qemu-img",
  strange_files: "qemu-img",
  terminated_vms: "gem:webrick qemu-img",
  undo_calls: "cc",
  undo_meanwhile: "sqlite3",
  undo_shared: "sqlite3",
  undo: "sqlite3",
  vm_starter: "gem:webrick",
};

const testDirectory = join(projectRoot, "tests", "caretaker");
const image = createTempDir();
const files = readdirSync(testDirectory).filter((name) => name.endsWith("_test.rb"));

/** Runs a Ruby test file and returns the results by test name. Results are missing if Ruby exits early. */
async function runTestFile(file: string): Promise<Readonly<Record<string, Outcome>>> {
  const scratch = new TempDir(createTempDir());
  const outcomesFile = scratch.write("outcomes.json", "{}");
  const variables = await getRubyForkServer();
  const env = { ...process.env, ...variables, OUTCOMES: outcomesFile, IMAGE_ROOT: image };
  const { stdout, stderr } = await runCommand("ruby", [join(testDirectory, file)], {
    env,
    seconds: 600,
  });
  const outcomes = JSON.parse(readFileSync(outcomesFile, "utf8")) as Record<string, Outcome>;
  expect(outcomes, `${stdout}\n${stderr}`).not.to.deep.equal({});
  return outcomes;
}

describe("The maintenance agent's Minitest suite", function () {
  this.timeout(600_000);
  useTools("bash", "gem:minitest/mock", "gem:nokogiri");

  for (const file of files) {
    describe(file, () => {
      useTools(...(toolsByFile[file.replace("_test.rb", "")]?.split(" ") ?? []));
      let outcomes: Readonly<Record<string, Outcome>> = {};
      before(async () => {
        outcomes = await runTestFile(file);
      });

      for (const [, name = ""] of readFileSync(join(testDirectory, file), "utf8").matchAll(
        /^ *def (test_\w+)/gm,
      )) {
        it(name.slice("test_".length).replaceAll("_", " "), function () {
          const outcome = outcomes[name] ?? { skipped: false, text: "it didn't run" };
          if (outcome.skipped) skipBecause(this, outcome.text ?? "");
          expect(outcome.text, outcome.text ?? "").to.equal(null);
        });
      }
    });
  }
});
