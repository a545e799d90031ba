import { readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { compareRevisions, type CompareOptions } from "../../cli/commands/diff/compare";
import { renderPlanJson } from "../../cli/commands/diff/renderJson";
import { renderPlanText } from "../../cli/commands/diff/renderText";
import type { StackPlan } from "../../cli/lib/plan/plan";
import { renderPlanMarkdown } from "../../cli/lib/plan/render/markdown";
import { DiffProject } from "../support/diffProject";
import { texts } from "../support/plans";
import { minimal } from "../support/scenarios";
import { temporaryFolder } from "../support/scratch";
import { executableOnPath } from "../support/searchPath";

const canaries = ["canary-of-the-base", "canary-of-the-head"] as const;

describe("a comparison of two commits", function () {
  this.timeout(120_000);
  const { PATH, TMPDIR } = process.env;
  let project: DiffProject;
  let temporary: string;

  // Its temporary files are apart from those of others, and no engine is on its PATH.
  before(() => {
    project = new DiffProject();
    temporary = temporaryFolder();
    symlinkSync(executableOnPath("git", process.env) ?? "", join(temporary, "git"));
    Object.assign(process.env, { TMPDIR: temporary, PATH: temporary });
  });
  afterEach(() => {
    expect(project.worktrees()).to.have.lengthOf(1);
    expect(readdirSync(temporary)).to.deep.equal(["git"]);
  });
  after(() => {
    Object.assign(process.env, { PATH, TMPDIR: TMPDIR ?? "/tmp" });
  });

  function compared(more: Partial<CompareOptions> = {}): Promise<StackPlan[]> {
    return compareRevisions({
      cwd: project.folder,
      base: "first",
      stacks: [],
      engine: false,
      ...more,
    });
  }

  function config(oneadminPassword: string, secure: string, more: object = {}): string {
    const args = { ...minimal, credentials: { oneadminPassword }, ...more };
    return JSON.stringify({ config: { "cloud:args": args, "cloud:unused": { secure } } });
  }

  describe("with a plan of each stack", () => {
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
      plans = await compared({ program: "index.js", engine: true });
    });

    it("says what the working tree changes, with the program and the settings of each side", () => {
      const [dev, second] = plans.map((plan) => texts(plan).join("\n"));
      expect(plans.map(({ stack }) => stack)).to.deep.equal(["dev", "second"]);
      expect(dev).to.contain("`credentials.oneadminPassword` and `labels.team` change:");
      expect(dev).to.contain("clients with oneadmin's former password are refused.");
      expect(dev).to.contain("Cloud cloud is created.");
      expect(dev).to.contain("The encrypted value of cloud:unused differs");
      expect(second).to.contain("A new front-end, one, is created");
    });

    for (const [format, textOf] of Object.entries({
      terminalText: renderPlanText,
      markdownText: renderPlanMarkdown,
      jsonText: renderPlanJson,
    })) {
      it(`shows a secret as changed, and never its value (${format})`, () => {
        const text = textOf(plans);
        expect(text)
          .to.contain("secret, changed")
          .and.contain("there is no pulumi command on PATH");
        expect(text).not.to.match(/canary|v1:[abcd]:/);
      });
    }
  });

  describe("of a program without a resource", () => {
    const failure = async (more: Partial<CompareOptions> = {}): Promise<string> =>
      String(await compared(more).catch((reason: unknown) => reason));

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

    it("fails for a program that quotes a secret, without the secret", async () => {
      const quoting = `new (require("@pulumi/pulumi").Config)().require("password")`;
      project.write("index.js", `throw new Error("bad: " + ${quoting});`);
      project.write("Pulumi.dev.yaml", `config: { "cloud:password": ${canaries[1]} }`);
      expect(await failure()).to.contain(
        "Stack dev of the working tree can't be rehearsed: bad: [secret]",
      );
    });

    it("fails for a stack that neither side has", async () => {
      expect(await failure({ stacks: ["x"] })).to.contain("--stack x: neither side has a file");
    });

    it("takes all for new where the base doesn't have the project yet", async () => {
      project.git("rm", "--quiet", "Pulumi.yaml");
      project.commit();
      project.git("tag", "empty");
      project.git("checkout", "--quiet", "--force", "first");
      const [plan] = await compared({ base: "empty" });
      expect(plan).to.deep.equal({ stack: "dev", chapters: [], steps: [] });
    });
  });
});
