import { readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { renderPlanJson, renderPlanText } from "../../../../cli/commands/diff/output";
import { compareRevisions, type CompareOptions } from "../../../../cli/commands/diff/revisions";
import { renderPlanMarkdown } from "../../../../cli/lib/plan/markdown";
import type { StackPlan } from "../../../../cli/lib/plan/plan";
import { DiffProject } from "../../../support/cli/diffProject";
import { listItemTexts } from "../../../support/plan/planBuilders";
import { minimal } from "../../../support/scenarios";
import { findExecutableOnPath } from "../../../support/util/findExecutable";
import { createTempDir } from "../../../support/util/tempDir";

const canaries = ["canary-of-the-base", "canary-of-the-head"] as const;

describe("the comparison of two Git revisions", function () {
  this.timeout(120_000);
  const { PATH, TMPDIR } = process.env;
  let project: DiffProject;
  let tempDir: string;

  // Use a dedicated TMPDIR to detect leftover files, and a PATH without the Pulumi CLI.
  before(() => {
    project = new DiffProject();
    tempDir = createTempDir();
    symlinkSync(findExecutableOnPath("git", process.env) ?? "", join(tempDir, "git"));
    Object.assign(process.env, { TMPDIR: tempDir, PATH: tempDir });
  });
  afterEach(() => {
    expect(project.listWorktrees()).to.have.lengthOf(1);
    expect(readdirSync(tempDir)).to.deep.equal(["git"]);
  });
  after(() => {
    Object.assign(process.env, { PATH, TMPDIR: TMPDIR ?? "/tmp" });
  });

  function compare(overrides: Partial<CompareOptions> = {}): Promise<StackPlan[]> {
    return compareRevisions({
      cwd: project.directory,
      base: "first",
      stacks: [],
      engine: false,
      ...overrides,
    });
  }

  function config(oneadminPassword: string, secure: string, overrides: object = {}): string {
    const args = { ...minimal, credentials: { oneadminPassword }, ...overrides };
    return JSON.stringify({ config: { "cloud:args": args, "cloud:unused": { secure } } });
  }

  describe("with two stacks", () => {
    let plans: StackPlan[];

    before(async () => {
      project.write("Pulumi.dev.yaml", config(canaries[0], "v1:a:b"));
      project.commit();
      project.git("tag", "first");
      project.write(
        "Pulumi.dev.yaml",
        config(canaries[1], "v1:c:d", { labels: { team: "cloud" } }),
      );
      project.write("Pulumi.second.yaml", JSON.stringify({ config: { "cloud:args": minimal } }));
      project.write(
        "index.js",
        `${project.read("index.js")}\nnew pulumi.ComponentResource("cloud:index:Cloud", "cloud");`,
      );
      plans = await compare({ program: "index.js", engine: true });
    });

    it("reports the working tree's changes, using each revision's program and configuration", () => {
      const [dev, second] = plans.map((plan) => listItemTexts(plan).join("\n"));
      expect(plans.map(({ stack }) => stack)).to.deep.equal(["dev", "second"]);
      expect(dev).to.contain("`credentials.oneadminPassword` and `labels.team` change.");
      expect(dev).to.contain("Clients that use the old oneadmin password are rejected.");
      expect(dev).to.contain("Cloud cloud is created.");
      expect(dev).to.contain("The ciphertext of cloud:unused differs");
      expect(second).to.contain("Front-end one is created");
    });

    for (const [format, render] of Object.entries({
      terminalText: renderPlanText,
      markdownText: renderPlanMarkdown,
      jsonText: renderPlanJson,
    })) {
      it(`shows that a secret changed, without its value (${format})`, () => {
        const text = render(plans);
        expect(text).to.contain("secret, changed").and.contain("pulumi was not found on PATH");
        expect(text).not.to.match(/canary|v1:[abcd]:/);
      });
    }
  });

  describe("with a program that has no resources", () => {
    const getFailure = async (overrides: Partial<CompareOptions> = {}): Promise<string> =>
      String(await compare(overrides).catch((reason: unknown) => reason));

    before(() => {
      project.git("checkout", "--quiet", "--force", "--orphan", "plain");
      project.write("index.js", "");
      project.write("Pulumi.dev.yaml", "config: {}");
      project.git("rm", "--quiet", "--cached", "--ignore-unmatch", "Pulumi.second.yaml");
      project.commit();
      project.git("tag", "--force", "first");
    });
    afterEach(() => {
      project.git("checkout", "--quiet", "--force", "first");
    });

    it("redacts a secret from the program's error", async () => {
      const quoting = `new (require("@pulumi/pulumi").Config)().require("password")`;
      project.write("index.js", `throw new Error("bad: " + ${quoting});`);
      project.write("Pulumi.dev.yaml", `config: { "cloud:password": ${canaries[1]} }`);
      expect(await getFailure()).to.contain("stack dev at the working tree: bad: [secret]");
    });

    it("rejects a stack that exists in neither revision", async () => {
      expect(await getFailure({ stacks: ["x"] })).to.contain(
        "--stack x: Pulumi.x.yaml exists in neither revision",
      );
    });

    it("accepts a base revision that predates the project", async () => {
      project.git("rm", "--quiet", "Pulumi.yaml");
      project.commit();
      project.git("tag", "empty");
      project.git("checkout", "--quiet", "--force", "first");
      const [plan] = await compare({ base: "empty" });
      expect(plan).to.deep.include({ stack: "dev", sections: [], steps: [], warnings: [] });
    });
  });
});
