import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import { k3sChannel } from "../../cli/commands/quickstart/host/k3s";
import { projectRoot, listWorkflows } from "../support/projectFiles";

interface Job {
  readonly needs?: string | readonly string[];
  readonly uses?: string;
  readonly if?: string;
}

interface Workflow {
  readonly jobs: Readonly<Record<"changesets" | "long", Job> & Record<string, Job>>;
}

function read(path: string): string {
  return readFileSync(resolve(projectRoot, path), "utf8");
}

describe("GitHub workflows", () => {
  it("pin every third-party action by commit, with its version in a comment", () => {
    const references = [
      ...listWorkflows(),
      "action.yml",
      ".github/actions/test/action.yml",
    ].flatMap((file) => read(file).match(/(?<=uses: )[^.].*/g) ?? []);
    expect(references).not.to.be.empty;
    for (const reference of references) {
      expect(reference).to.match(/@[0-9a-f]{40} # v\d+\.\d+\.\d+$/);
    }
  });

  it("test the Kubernetes version that quickstart installs, and that the manual adds nodes with", () => {
    expect(read(".github/workflows/long.yml")).to.contain(`"${k3sChannel.slice(1)}"`);
    expect(read("docs/getting-started/quickstart.md")).to.contain(
      `INSTALL_K3S_CHANNEL=${k3sChannel} `,
    );
  });
});

describe("the release workflow", () => {
  const { jobs } = load(read(".github/workflows/release.yml")) as Workflow;

  const listNeeds = (name: string): string[] =>
    [jobs[name]?.needs ?? []].flat().flatMap((need) => [need, ...listNeeds(need)]);

  it("publishes only in a manual run, after the long tests have passed", () => {
    const { changesets, version, long, ...publishing } = jobs;
    expect(JSON.stringify(changesets)).not.to.match(/publish|id-token|packages/);
    expect(version?.if).to.equal("github.event_name == 'workflow_dispatch'");
    expect(long.uses).to.equal("./.github/workflows/long.yml");
    for (const [name, job] of Object.entries(publishing)) {
      expect(listNeeds(name), name).to.include.members(["version", "long"]);
      expect(job.if ?? "", name).not.to.match(/always|cancelled|failure/);
    }
  });
});
