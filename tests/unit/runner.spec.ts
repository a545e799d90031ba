import { readdirSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "chai";
import { parseTestOptions } from "../runner/levels";
import { emptyResults, isSuccess, listSlowest, sumResults } from "../runner/results";
import { runMocha } from "../runner/runMocha";
import { findShardOf, shards } from "../runner/shards";
import { useTools } from "../support/mocha/tools";
import { workstationPathVariable } from "../support/tools/toolbox";
import { runCommand, type CommandResult } from "../support/util/runCommand";
import { useTempDir } from "../support/util/tempDir";

const root = join(__dirname, "..", "..");

describe("test runner options", () => {
  for (const [args, levels, options, long] of [
    ["", "static component unit image cluster engine", "", false],
    ["unit --grep image --bail", "unit", "--grep image --bail", false],
    ["--long image -- -g a", "image", "-g a", true],
  ] as const) {
    it(`parses "${args}"`, () => {
      const parsed = parseTestOptions(args.split(" ").filter(Boolean));
      expect(parsed.levels.map(({ name }) => name).join(" ")).to.equal(levels);
      expect(parsed.mochaArgs.join(" ")).to.equal(options);
      expect(parsed.long).to.equal(long);
    });
  }

  it("lists the valid levels for an unknown one", () => {
    expect(() => parseTestOptions(["units"])).to.throw(
      'Unknown test level "units". Use one of: static,',
    );
  });
});

describe("shards of the long tests", () => {
  const specs = readdirSync(join(root, "tests/long"), { recursive: true, encoding: "utf8" }).filter(
    (file) => file.endsWith(".spec.ts"),
  );

  it("include every spec", () => {
    expect(specs.filter((spec) => findShardOf(spec) === undefined)).to.deep.equal([]);
  });

  it("each name existing specs of one level", () => {
    for (const [name, shard] of Object.entries(shards)) {
      const own = specs.filter((spec) => findShardOf(spec) === shard);
      const unused = shard.specs.filter((prefix) => !own.some((spec) => spec.startsWith(prefix)));
      expect(unused, name).to.deep.equal([]);
      expect(new Set(own.map((spec) => spec.split("/")[0])), name).to.have.lengthOf(1);
    }
  });
});

describe("test results", () => {
  const passing = { ...emptyResults, passed: 1, skipped: 2 };

  it("lists the slowest spec files", () => {
    const results = { a: { ...passing, seconds: 1 }, b: { ...passing, seconds: 3 }, c: passing };
    expect(listSlowest(results).map(([path]) => path)).to.deep.equal(["b", "a"]);
    expect(listSlowest(results, 1)).to.have.length(1);
  });

  it("fails a run in which no test passed", () => {
    expect(isSuccess(passing)).to.equal(true);
    expect(isSuccess({ ...emptyResults, skipped: 3 })).to.equal(false);
  });
});

describe("test runner", () => {
  useTools("bash");
  const folder = useTempDir();

  function runTests(args: string[], extraEnv: Record<string, string> = {}): Promise<CommandResult> {
    const env = {
      OPENNEBULA_TEST_LEVELS: "",
      ...extraEnv,
      OPENNEBULA_TEST_FOLDER: folder.path,
      DOCKER_HOST: `unix://${folder.resolve("none.sock")}`,
    };
    const command = ["--import=tsx", join(root, "tests/run.ts"), ...args];
    return runCommand(process.execPath, command, { cwd: root, env: { ...process.env, ...env } });
  }

  it("summarizes all levels, isolates the environment, and doesn't retry a failed test", async () => {
    const createOnce = `require("node:fs").mkdirSync(${JSON.stringify(folder.resolve("made"))})`;
    folder.write("unit/a.spec.ts", 'it("a", (done) => { setTimeout(done, 60); }); it.skip("b");');
    folder.write(
      "component/c.spec.ts",
      `it("c", () => {
        const { HOME, TZ, LANG, PULUMI_HOME, KUBECONFIG, GIT_DIR, npm_config_json } = process.env;
        const seen = { HOME, TZ, LANG, PULUMI_HOME, KUBECONFIG, GIT_DIR, npm_config_json };
        seen.umask = process.umask();
        throw new Error(JSON.stringify(seen));
      });
      it("g", () => { try { ${createOnce}; } catch { return; } throw new Error("busy"); });`,
    );
    folder.write(
      "image/d.spec.ts",
      'it("d", () => { throw new Error("ran"); }); it("e", () => {});',
    );
    folder.write("engine/f.spec.ts", 'it("f", () => {});');
    const { code, stdout } = await runTests([], {
      HOME: "/proc",
      TZ: "Pacific/Kiritimati",
      LANG: "de_DE.UTF-8",
      ...{
        PULUMI_HOME: "x",
        KUBECONFIG: "x",
        GIT_DIR: "x",
        npm_config_json: "true",
      },
      OPENNEBULA_TEST_REPORTS: folder.resolve("reports"),
      GITHUB_STEP_SUMMARY: folder.resolve("summary.md"),
      OPENNEBULA_TEST_ENGINE: "sleep 0.1; echo no memory >&2; exit 1",
    });
    expect(stdout).to.match(/{"HOME":"[^"]+\/test-\w+","TZ":"UTC","LANG":"C.UTF-8","umask":18}/);
    expect(stdout).to.contain("failed: c");
    expect(stdout).to.match(/\nfailed: g\n {2}Error: busy\n +at .*\.spec\.ts:\d+/);
    expect(stdout).to.match(/^unit\/a\.spec\.ts: \d+\.\d s, \d+\.\d s of CPU$/m);
    expect(stdout).to.match(/^image +0 passed, 0 failed, 2 skipped: .*[Dd]ocker/m);
    expect(stdout).to.match(
      /\n1 passed, 2 failed, 4 skipped\nDidn't run: image: .*[Dd]ocker.*; engine: .*build \(no memory\)\n$/,
    );
    expect(code).to.equal(1);
    const read = (path: string) => readFileSync(folder.resolve(path), "utf8");
    expect(read("reports/component-unit.xml")).to.match(/name="g"[^>]*><failure>busy/);
    expect(read("summary.md")).to.match(/failed: g\n( .*\n)+1 passed, 2 failed, 4 skipped\n/);
  });

  it("hides undeclared tools, and names the missing ones with their install command", async () => {
    for (const name of ["first", "second"]) folder.write(`bin/${name}`, "#!/bin/sh\n", 0o755);
    folder.write(
      "unit/a.spec.ts",
      `const { useTools } = require(${JSON.stringify(join(root, "tests/support/mocha/tools"))});
      const run = (name) => () => { require("node:child_process").execFileSync(name); };
      describe("declares first", () => {
        useTools("first");
        after(run("first"));
        describe("and second", () => { useTools("second"); it("a", run("first")); it("b", run("second")); });
        describe("only", () => { it("c", run("second")); });
      });
      describe("declares third", () => { useTools("third"); it("d", run("third")); });
      describe("declares none", () => { it("e", run("first")); });`,
    );
    const path = [folder.resolve("bin"), process.env[workstationPathVariable]].join(delimiter);
    const { stdout } = await runTests(["unit"], { [workstationPathVariable]: path });
    expect(stdout.match(/^failed: .*/gm)).to.deep.equal([
      "failed: declares first only c",
      "failed: declares none e",
    ]);
    expect(stdout).to.match(
      /\n2 passed, 2 failed, 1 skipped\nMissing tools: third\n.*export PATH="\$\(\.ci\/tools\):\$PATH"\n$/,
    );
  });

  it("fails if a level can't run where all are required", async () => {
    for (const level of ["unit", "image"]) folder.write(`${level}/a.spec.ts`, 'it("a", () => {});');
    const { code, stdout } = await runTests([], { OPENNEBULA_TEST_LEVELS: "required" });
    expect(stdout).to.contain("1 passed, 0 failed, 1 skipped");
    expect(code).to.equal(1);
  });

  it("runs only the selected tests", async () => {
    folder.write("component/a.spec.ts", 'it("a", () => { throw new Error("broken"); });');
    folder.write("long/component/b.spec.ts", 'it("b", () => {}); it("c", () => {});');
    const { code, stdout } = await runTests(["component", "--long", "-g", "c"]);
    expect(stdout).to.match(/\n1 passed, 0 failed, 0 skipped\n$/);
    expect(code).to.equal(0);
  });

  it("runs only the specs of a shard, and fails it for a skipped test", async () => {
    folder.write("long/component/a.spec.ts", 'it("a", () => {}); it.skip("b");');
    folder.write("long/component/backup/c.spec.ts", 'it("c", () => { throw new Error("ran"); });');
    const { code, stdout } = await runTests(["--shard", "component"]);
    expect(stdout).to.contain("\n1 passed, 0 failed, 1 skipped\nThe shard failed");
    expect(code).to.equal(1);
  });

  it("counts the tests that depend on a failed one as skipped, and runs the next suite", async () => {
    folder.write(
      "unit/a.spec.ts",
      `const { skipAfterFailure } = require(${JSON.stringify(join(root, "tests/support/mocha/skip"))});
      for (const name of ["first", "second"]) describe(name, function () {
        skipAfterFailure(this);
        it("a", () => {});
        it("b", () => { throw new Error("broken"); });
        it("c", () => {});
      });`,
    );
    const { stdout } = await runTests(["unit"]);
    expect(stdout).to.match(/\n2 passed, 2 failed, 2 skipped\n$/);
  });

  for (const [title, text, jobs] of [
    ["a spec can't be loaded", 'import "./missing";', 1],
    ["a test exits the process", 'it("a", () => { process.exit(0); });', 2],
  ] as const) {
    it(`fails when ${title}, with specs run ${jobs} at a time`, async () => {
      const spec = folder.write("a.spec.ts", text);
      const settings = {
        name: "unit",
        mochaArgs: [],
        output: "buffer",
        timeoutSeconds: 10,
        jobs,
      } as const;
      const others = jobs > 1 ? [folder.write("b.spec.ts", 'it("b", () => {});')] : [];
      const { results } = await runMocha([spec, ...others], settings);
      const { failures } = sumResults(Object.values(results));
      expect(failures).to.have.length(1);
    });
  }
});

describe("a test's Ruby", () => {
  useTools("gem:minitest");
  const loads = async (feature: string): Promise<boolean> =>
    (await runCommand("ruby", ["-e", `require "${feature}"`])).code === 0;

  it("loads the standard library and the declared gems, and no other gem", async () => {
    const features = ["json", "minitest", "webrick"];
    expect(await Promise.all(features.map(loads))).to.deep.equal([true, true, false]);
  });

  describe("with a further gem", () => {
    useTools("gem:webrick");

    it("loads both", async () => {
      expect([await loads("minitest"), await loads("webrick")]).to.deep.equal([true, true]);
    });
  });
});
