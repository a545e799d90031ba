import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { parseTestOptions } from "../runner/levels";
import { listDueShards, startRecord } from "../runner/records";
import { emptyResults, type Results } from "../runner/results";
import { shards } from "../runner/shards";
import { useTools } from "../support/mocha/tools";
import { projectRoot } from "../support/projectFiles";
import { runCommand, runForOutput } from "../support/util/runCommand";
import { useTempDir } from "../support/util/tempDir";

describe("recorded results of the shards", () => {
  useTools("git");
  const checkout = useTempDir();
  const tools = useTempDir();
  const [file, spec] = ["tests/long/results.json", "tests/long/component/backup/a.spec.ts"];
  const source = "components/vmBackup/a.ts";

  const runGit = (...args: string[]) => runForOutput("git", args, { cwd: checkout.path });
  const readStatus = async () =>
    (await listDueShards(checkout.path)).find((line) => line.startsWith("backups ")) ?? "current";

  async function commit(): Promise<void> {
    await runGit("add", ".");
    await runGit("-c", "user.name=a", "-c", "user.email=a@example.net", "commit", "-m", "a");
  }

  /** Records a run without running tests, and returns the messages. */
  async function record(
    counts: Partial<Results> = {},
    args = "backups",
    meanwhile?: () => unknown,
  ) {
    const messages: string[] = [];
    const options = parseTestOptions(["--shard", ...args.split(" ")]);
    const finish = await startRecord(checkout.path, options, (text) => void messages.push(text));
    await meanwhile?.();
    await finish?.({ ...emptyResults, passed: 1, ...counts });
    return messages.join("\n");
  }

  beforeEach(async () => {
    checkout.write(spec, 'it("a", () => {});');
    checkout.write(source, "first");
    await runGit("init");
    await commit();
  });

  it("are written by a shard's run, and listed by --status", async () => {
    const env = { ...process.env, OPENNEBULA_TEST_FOLDER: checkout.resolve("tests") };
    const run = (...args: string[]) =>
      runCommand(process.execPath, ["--import=tsx", "tests/run.ts", "--long", ...args], {
        cwd: projectRoot,
        env,
      });
    expect((await run("--shard", "backups")).code).to.equal(0);
    expect(JSON.parse(readFileSync(checkout.resolve(file), "utf8"))).to.nested.include({
      "backups.commit": (await runGit("rev-parse", "HEAD")).trim(),
      "backups.packages": "none",
      "backups.versions.node": process.versions.node,
      "backups.passed": 1,
    });
    const { code, stdout } = await run("--status");
    expect(stdout)
      .to.match(/^image +never run$/m)
      .and.not.to.contain("backups");
    expect(code).to.equal(1);
  });

  it("are replaced by a failure, a skip or an empty run of the same shard only", async () => {
    for (const counts of [{ failed: 1 }, { skipped: 1 }, { passed: 0 }]) {
      await record();
      await record(counts, "component");
      expect(await readStatus()).to.equal("current");
      await record(counts);
      expect(await readStatus()).to.contain("failed: ");
    }
  });

  it("are kept for each Kubernetes version, with the kind of providers", async () => {
    const { env } = process;
    const PATH = `${tools.path}:${env["PATH"] ?? ""}`;
    tools.write("pulumi", "#!/bin/sh\necho v3.277.0", 0o755);
    tools.write("pulumi-resource-docker", "#!/bin/sh", 0o755);
    process.env = { ...env, PATH, OPENNEBULA_TEST_REGISTRY: "registry.example.net" };
    try {
      for (const [version, failed] of [
        ["1.34.1", 1],
        ["1.29.0", 1],
        ["1.34.3", 0],
      ] as const) {
        tools.write("kubectl", `#!/bin/sh\necho v${version}`, 0o755);
        await record({ failed }, "acceptance");
      }
    } finally {
      process.env = env;
    }
    await record();
    expect(JSON.parse(readFileSync(checkout.resolve(file), "utf8")))
      .to.have.keys("acceptance", "acceptance@1.29", "backups")
      .and.to.nested.include({
        "acceptance.versions.kubernetes": "1.34.3",
        "acceptance.plugins.docker": "stub",
      });
    const [first] = await listDueShards(checkout.path);
    expect(first).to.match(/^acceptance@1\.29 +failed: /);
  });

  it("include a failure that has saved its seed", async () => {
    await record({ failed: 1 }, "backups", () =>
      checkout.write("tests/long/histories/failed.json", "[1]"),
    );
    expect(await readStatus()).to.contain("failed: ");
  });

  it("omit a filtered run, and a run of other files than the commit's", async () => {
    for (const args of ["backups -g a", "backups image"]) {
      expect(await record({}, args)).to.contain("other than --shard");
    }
    const commitChange = () => checkout.write(source, "second") && commit();
    expect(await record({}, "backups", commitChange)).to.contain("changed during the run");
    checkout.write("untracked.ts");
    expect(await record()).to.contain("untracked.ts has uncommitted changes");
    expect(await readStatus()).to.contain("never run");
  });

  it("become stale only through covered files and the shard's specs", async () => {
    for (const change of [
      () => checkout.write(source, "second"),
      () => checkout.write(spec, "second"),
      () => runGit("mv", source, "moved.ts"),
      () => runGit("rm", spec),
    ]) {
      await record();
      checkout.write("components/vmBackupOther/a.ts");
      checkout.write("tests/long/component/b.spec.ts");
      await commit();
      expect(await readStatus()).to.equal("current");
      await change();
      expect(await readStatus()).to.contain("stale: ");
      await commit();
      expect(await readStatus()).to.contain("stale: ");
    }
  });

  it("are stale if their commit is unknown", async () => {
    const backups = { ...emptyResults, passed: 1, commit: "1".repeat(40) };
    checkout.write(file, JSON.stringify({ backups }));
    expect(await readStatus()).to.contain("can't find commit 11111111");
  });

  it("depend on paths that exist", () => {
    for (const [name, { covers }] of Object.entries(shards)) {
      const isValid = (path: string) => !path.endsWith("/") && existsSync(join(projectRoot, path));
      expect(covers, name).not.to.have.lengthOf(0);
      expect(
        covers.filter((path) => !isValid(path)),
        name,
      ).to.deep.equal([]);
    }
  });
});
