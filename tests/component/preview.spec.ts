import { readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import { diff } from "../../cli/commands/diff/command";
import type { CompareOptions } from "../../cli/commands/diff/compare";
import { outputOf } from "../support/command";
import { DiffProject } from "../support/diffProject";
import { projectFolder } from "../support/projectFiles";
import { temporaryFolder } from "../support/scratch";

interface Action {
  readonly inputs: Readonly<Record<string, { readonly default: string }>>;
  readonly runs: {
    readonly steps: readonly [{ readonly run: string; readonly env: Record<string, string> }];
  };
}

/** The script and the environment of this repository's action, as a runner makes them of inputs and contexts. */
function previewAction(
  given: Readonly<Record<string, string>>,
  contexts: Readonly<Record<string, string>>,
): { readonly script: string; readonly env: Record<string, string> } {
  const file = join(projectFolder, "action.yml");
  const { inputs, runs } = load(readFileSync(file, "utf8")) as Action;
  const evaluated = (text: string): string =>
    text.replace(/\$\{\{\s*([a-z0-9._| -]+?)\s*\}\}/gi, (_, names: string) => {
      const input = /^inputs\.(.+)$/.exec(names)?.[1];
      if (input !== undefined) return given[input] ?? evaluated(inputs[input]?.default ?? "");
      return (
        names
          .split(" || ")
          .map((name) => contexts[name] ?? "")
          .find((text) => text !== "") ?? ""
      );
    });
  const [{ run, env }] = runs.steps;
  const entries = Object.entries(env).map(([name, text]) => [name, evaluated(text)]);
  return { script: run, env: Object.fromEntries(entries) as Record<string, string> };
}

/** A job's step, which gets no further than to the command that `npx` would run. */
class Job {
  private readonly commands = temporaryFolder();
  private readonly seen = join(this.commands, "seen");

  constructor(private readonly folder: string) {
    const note = `printf '%s\\n' "$@" "token=$GITHUB_TOKEN" >"${this.seen}"`;
    const script = `#!/bin/sh\n${note}\necho plan\n`;
    writeFileSync(join(this.commands, "npx"), script, { mode: 0o755 });
  }

  /** Runs the script as the runner would; answers with the words of the command, and the token that it gets. */
  async run(script: string, env: NodeJS.ProcessEnv = {}): Promise<string[]> {
    const PATH = [this.commands, process.env["PATH"]].join(delimiter);
    const flags = ["--noprofile", "--norc", "-eo", "pipefail", "-c", script];
    await outputOf("bash", flags, { cwd: this.folder, env: { PATH, ...env } });
    return readFileSync(this.seen, "utf8").trim().split("\n");
  }
}

/** The blocks of code in docs/guides/pull-requests.md, of one language, that hold a text. */
function recipes(language: string, text: string): string[] {
  const page = readFileSync(join(projectFolder, "docs", "guides/pull-requests.md"), "utf8");
  const blocks = page.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, "gms"));
  return [...blocks].map(([, block = ""]) => block).filter((block) => block.includes(text));
}

describe("the preview of a pull request", () => {
  let project: DiffProject;
  let job: Job;

  const commit = (ref: string): string => project.git("rev-parse", ref).trim();

  before(() => {
    project = new DiffProject();
    project.commit("began");
    project.git("checkout", "--quiet", "-b", "change");
    project.commit("change");
    project.git("checkout", "--quiet", "main");
    project.commit("moved");
    project.git("checkout", "--quiet", "-b", "merged");
    project.git("merge", "--quiet", "--no-ff", "--no-edit", "change");
    job = new Job(project.folder);
  });

  /** What the command compares when it is given these words. */
  async function comparisonOf(words: readonly string[]): Promise<CompareOptions> {
    const found: CompareOptions[] = [];
    const tools = { execOptions: { cwd: project.folder, env: {} }, log: () => undefined };
    const flags = words.slice(words.findIndex((word) => /^(opennebula-)?diff$/.test(word)) + 1, -1);
    const args = flags.filter((flag, i) => ![flag, flags[i - 1]].includes("--comment"));
    await diff([...args, "--cwd", project.folder], tools, (comparison) => {
      found.push(comparison);
      return Promise.resolve([]);
    });
    const [comparison] = found;
    if (comparison === undefined) throw new Error(`${words.join(" ")} compares nothing`);
    return comparison;
  }

  describe("on GitHub", () => {
    function words(given: Record<string, string> = {}, base = "main~1"): Promise<string[]> {
      const { script, env } = previewAction(given, {
        "github.event.pull_request.base.sha": /^0+$/.test(base) ? base : commit(base),
        "github.event.pull_request.head.sha": commit("change"),
        "github.event.pull_request.number": "7",
        "github.token": "a-token",
      });
      return job.run(script, env);
    }

    it("is a comment that doesn't fail the job, with the workflow's own token", async () => {
      project.git("checkout", "--quiet", "change");
      const flags = ["--fail-on", "never", "--comment", "github", "token=a-token"];
      expect((await words()).slice(-5)).to.deep.equal(flags);
    });

    it("takes the action's inputs", async () => {
      const given = { stacks: "dev second", engine: "true", "fail-on": "grave", base: "main" };
      const found = await words({ ...given, token: "other" });
      expect(found).to.include.members(["grave", "token=other"]);
      expect(await comparisonOf(found)).to.deep.include({
        base: "main",
        stacks: ["dev", "second"],
        engine: true,
      });
    });

    // The event may have the base that the pull request began with, or a newer one than the head was made from.
    for (const [title, head, event, base] of [
      ["what the head was made from", "change", "main", "main~1"],
      ["what the head is merged into", "merged", "main~1", "main"],
      ["the event's base where there is no history", "change", "0".repeat(40), "0".repeat(40)],
    ] as const) {
      it(`compares with ${title}`, async () => {
        project.git("checkout", "--quiet", head);
        const expected = /^0+$/.test(base) ? base : commit(base);
        expect((await comparisonOf(await words({}, event))).base).to.equal(expected);
      });
    }

    it("compares with the same if the clone is another user's, as in a container", async () => {
      project.git("checkout", "--quiet", "merged");
      const { script, env } = previewAction(
        {},
        {
          "github.event.pull_request.base.sha": commit("main~1"),
          "github.event.pull_request.head.sha": commit("change"),
          "github.event.pull_request.number": "7",
        },
      );
      const found = await job.run(script, { ...env, GIT_TEST_ASSUME_DIFFERENT_OWNER: "1" });
      expect(found[found.indexOf("--base") + 1]).to.equal(commit("main"));
    });

    for (const [title, contexts, base] of [
      ["in a merge queue", { "github.event.merge_group.base_sha": "main~1" }, "main~1"],
      ["after a push", { "github.event.before": "main~1" }, "main~1"],
      ["after the first push", { "github.event.before": "0".repeat(40) }, "main~1"],
      ["when somebody starts it", {}, "main~1"],
    ] as const) {
      it(`is in the job's summary ${title}, where there is no pull request`, async () => {
        project.git("checkout", "--quiet", "main");
        const summary = project.write("summary.md");
        const named = Object.entries(contexts).map(([name, ref]) => [
          name,
          ref.startsWith("0") ? ref : commit(ref),
        ]);
        const { script, env } = previewAction(
          {},
          Object.fromEntries(named) as Record<string, string>,
        );
        const found = await job.run(script, { ...env, GITHUB_STEP_SUMMARY: summary });
        expect((await comparisonOf(found)).base).to.equal(commit(base));
        expect([found.includes("--comment"), project.read("summary.md")]).to.deep.equal([
          false,
          "plan\n",
        ]);
      });
    }

    it("is what the workflow of docs/guides/pull-requests.md uses, with no more rights than it takes", () => {
      const [text = ""] = recipes("yaml", "pull-requests: write");
      const workflow = load(text) as {
        permissions: object;
        jobs: { preview: { steps: { uses?: string; with?: object }[] } };
      };
      expect(workflow.permissions).to.deep.equal({ contents: "read", "pull-requests": "write" });
      const { steps } = workflow.jobs.preview;
      expect(steps[0]?.with).to.include({ "fetch-depth": 0, "persist-credentials": false });
      expect(steps.at(-1)?.uses).to.match(/^opennebula-kubernetes\/opennebula-kubernetes@v\d+$/);
    });
  });

  describe("elsewhere", () => {
    for (const [title, merged, base] of [
      ["what the head was made from", {}, "began"],
      ["what it is merged into", { CI_MERGE_REQUEST_TARGET_BRANCH_SHA: "target" }, "target"],
    ] as const) {
      it(`on GitLab is a note, and compares with ${title}`, async () => {
        const [text = ""] = recipes("yaml", "--comment gitlab");
        const { preview } = load(text) as { preview: { script: string[] } };
        const script = preview.script.filter((line) => !line.startsWith("npm ci")).join("\n");
        const found = await job.run(script, { CI_MERGE_REQUEST_DIFF_BASE_SHA: "began", ...merged });
        expect(found.join(" ")).to.contain("--comment gitlab");
        expect((await comparisonOf(found)).base).to.equal(base);
      });
    }

    it("is a file to post", async () => {
      const [script = ""] = recipes("sh", "--format markdown");
      expect((await comparisonOf(await job.run(script, { BASE: "main" }))).base).to.equal("main");
      expect(project.read("plan.md")).to.equal("plan\n");
    });

    it("is printed by the package's command", async () => {
      project.git("checkout", "--quiet", "--force", "main");
      project.write("index.js", "");
      project.write("Pulumi.dev.yaml", "config: {}");
      project.commit();
      const { code, stdout, stderr } = await project.diffWith({}, "--base", "main");
      expect({ code, stdout }, stderr).to.deep.equal({
        code: 0,
        stdout: "Stack dev: nothing changes.\n",
      });
    });
  });
});
