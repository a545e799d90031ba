import { EventEmitter, once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { diff } from "../../cli/commands/diff/command";
import type { StackPlan } from "../../cli/lib/plan/plan";
import { type CommandResult, toErrorResult } from "../../cli/lib/pulumi/commandContext";
import { DiffProject } from "../support/diffProject";
import { FakePullRequestApi } from "../support/fakePullRequestApi";
import { planOf, quietPlan, roleStep } from "../support/plans";
import { temporaryFolder } from "../support/scratch";

const issue = "/repos/cloud/infrastructure/issues";

describe("opennebula-diff", () => {
  let project: DiffProject;
  const folder = temporaryFolder();

  before(() => {
    project = new DiffProject();
    project.commit();
  });

  /** The command's answer to a comparison that has been made, with what it says beside that. */
  async function run(
    plans: readonly StackPlan[],
    flags: readonly string[],
    env: NodeJS.ProcessEnv = {},
    base = ["--base", "main"],
  ): Promise<CommandResult & { said: string }> {
    const said: string[] = [];
    const tools = {
      execOptions: { cwd: folder, env },
      log: (text: string) => void said.push(text),
    };
    const args = ["--cwd", project.folder, ...base, ...flags];
    const answer = await diff(args, tools, () => Promise.resolve([...plans])).catch(toErrorResult);
    return { ...answer, said: said.join() };
  }

  const light = planOf("A Role changes.", [roleStep("a", "b")]);
  const grave = planOf("!A claim is deleted.");

  for (const [plans, flags, code] of [
    [[quietPlan], [], 0],
    [[quietPlan, light], [], 3],
    [[light, grave], [], 4],
    [[light], ["--fail-on", "grave"], 0],
    [[grave], ["--fail-on", "grave"], 4],
    [[grave], ["--fail-on", "never"], 0],
  ] as const) {
    const graves = plans.map((plan) =>
      plan === grave ? "grave" : plan === light ? "light" : "none",
    );
    it(`ends with ${String(code)} for ${graves.join(" and ")} ${flags.join(" ")}`, async () => {
      expect((await run(plans, flags)).code).to.equal(code);
    });
  }

  it("prints the plan in the format that is asked for, and says what isn't committed", async () => {
    const { text, said } = await run([quietPlan], []);
    expect([text, said]).to.deep.equal(["Stack dev: nothing changes.\n", ""]);
    const document = await run([light], ["--format", "json"]);
    expect(JSON.parse(document.text)).to.include({ verdict: "changes" });
    project.write("package.json", "{ }");
    expect((await run([light], [])).said).to.contain("uncommitted changes");
    expect((await run([light], ["--head", "main"])).said).to.equal("");
  });

  it("says after a moment what it does", async () => {
    const told = new EventEmitter();
    const say = (text: string): boolean => text.endsWith("as it was in main.") && told.emit("it");
    const tools = { execOptions: { cwd: folder, env: {} }, log: say };
    const args = ["--cwd", project.folder, "--base", "main"];
    expect((await diff(args, tools, () => once(told, "it").then(() => [quietPlan]))).code).to.equal(
      0,
    );
  });

  for (const [title, flags, sentence] of [
    ["an unknown format", ["--format", "pdf"], "--format pdf: must be terminal, markdown, json"],
    ["an unknown option", ["--loud"], "--loud"],
    ["a comment without a pull request", ["--comment", "github"], "isn't for a pull request"],
  ] as const) {
    it(`refuses ${title}`, async () => {
      const { code, text } = await run([light], flags);
      expect(code).to.equal(2);
      expect(text).to.contain(sentence);
    });
  }

  it("needs a base, or shows an example", async () => {
    expect(await run([], [], {}, [])).to.include({ code: 2 });
    expect((await run([], [], {}, [])).text).to.contain("--base is missing");
    expect((await run([], ["--help"])).text).to.contain("Example: npx opennebula-kubernetes diff");
  });

  describe("with --comment", () => {
    let forum: FakePullRequestApi;
    let env: NodeJS.ProcessEnv;
    const summary = (): string => readFileSync(env["GITHUB_STEP_SUMMARY"] ?? "", "utf8");

    beforeEach(async () => {
      forum = new FakePullRequestApi();
      const event = join(folder, "event.json");
      writeFileSync(event, JSON.stringify({ pull_request: { number: 7 } }));
      await forum.start(event);
      env = { ...forum.github, GITHUB_STEP_SUMMARY: join(folder, "summary.md") };
      writeFileSync(join(folder, "summary.md"), "");
    });
    afterEach(() => {
      forum.stop();
    });

    it("comments on GitHub, and leaves the job's summary alone", async () => {
      expect((await run([light], ["--comment", "github"], env)).code).to.equal(3);
      expect(forum.requests).to.deep.equal([`POST ${issue}/7/comments`]);
      expect(forum.comments[1]?.body).to.contain("text: a → b");
      expect(summary()).to.equal("");
    });

    it("writes the plan into the job's summary where a fork's token may not comment", async () => {
      forum.writeErrorStatus = 403;
      const { code, said } = await run([light], ["--comment", "github"], env);
      expect(code).to.equal(3);
      expect(said).to.contain("403").and.contain("The plan is in the job's summary.");
      expect(summary()).to.contain("text: a → b");
    });

    it("shortens a plan that is longer than a comment, and links the summary, which has all", async () => {
      const many = Array.from({ length: 900 }, (_, i) =>
        planOf(`${"long ".repeat(20)}${String(i)}`),
      );
      await run([...many, grave], ["--comment", "github"], env);
      const { body = "" } = forum.comments[1] ?? {};
      expect(body).to.contain("A claim is deleted.").and.not.contain("long 899");
      expect(body).to.contain(
        "[the job's summary](https://github.example/cloud/infrastructure/actions/runs/11)",
      );
      expect(summary()).to.contain("long 899").and.not.contain("Not all");
    });
  });
});
