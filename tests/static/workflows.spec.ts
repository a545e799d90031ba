import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import { k3sChannel } from "../../cli/commands/quickstart/host/k3s";
import { projectRoot, listWorkflows } from "../support/projectFiles";

interface Job {
  readonly permissions: Readonly<Record<string, string>>;
  readonly needs?: string | readonly string[];
  readonly uses?: string;
  readonly if?: string;
  readonly steps: readonly {
    uses?: string;
    run?: string;
    with?: Record<string, string>;
    env?: Record<string, string>;
  }[];
}

interface Workflow {
  readonly permissions: object;
  readonly jobs: Readonly<Record<"npm" | "image" | "images" | "audit" | "long" | "build", Job>>;
}

function read(path: string): string {
  return readFileSync(resolve(projectRoot, path), "utf8");
}

function findStep({ steps }: Job, action: string): Job["steps"][number] {
  const found = steps.find(({ uses = "" }) => uses.startsWith(`${action}@`));
  if (found === undefined) throw new Error(`no step uses ${action}`);
  return found;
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

describe("the image audit workflow", () => {
  const { permissions, jobs } = load(read(".github/workflows/image.yml")) as Workflow;

  it("fails on unexplained critical vulnerabilities, and creates an SBOM", () => {
    const scan = findStep(jobs.audit, "aquasecurity/trivy-action");
    expect(scan.with).to.include({ severity: "CRITICAL", "exit-code": "1" });
    expect(scan.env).to.include({ TRIVY_IGNOREFILE: ".github/known-vulnerabilities.yaml" });
    expect(findStep(jobs.audit, "anchore/sbom-action").with).to.include({ format: "spdx-json" });
  });

  it("runs a pinned scanner with read-only permissions", () => {
    const scan = findStep(jobs.audit, "aquasecurity/trivy-action");
    expect(scan.uses).to.match(/@[0-9a-f]{40}$/);
    expect(scan.with?.["version"]).to.match(/^v\d+\.\d+\.\d+$/);
    expect(permissions).to.deep.equal({ contents: "read" });
  });

  it("ignores only explained vulnerabilities, for at most 180 days", () => {
    const { vulnerabilities } = load(read(".github/known-vulnerabilities.yaml")) as {
      vulnerabilities: readonly { id: string; statement: string; expired_at: string | Date }[];
    };
    for (const { id, statement, expired_at: expiry } of vulnerabilities) {
      expect(id).to.match(/^(CVE-\d{4}-\d{4,}|GHSA(-[0-9a-z]{4}){3})$/);
      expect(statement.split(/\s+/), `statement for ${id}`).to.have.length.of.at.least(5);
      const days = (new Date(expiry).getTime() - Date.now()) / (24 * 3600 * 1000);
      expect(days, `days until the exception for ${id} expires`).to.be.within(0, 180);
    }
  });
});

describe("the release workflow", () => {
  const { permissions, jobs } = load(read(".github/workflows/release.yml")) as Workflow;
  const { version, scripts, publishConfig } = JSON.parse(read("package.json")) as {
    version: string;
    scripts: Record<string, string>;
    publishConfig: object;
  };
  const commands = jobs.npm.steps.map(({ run = "" }) => run);
  const release = findStep(jobs.npm, "changesets/action");

  it("runs the package's release scripts, with an action that supports changesets 3", () => {
    for (const key of ["version", "publish"]) {
      expect(release.with?.[`${key}-script`]).to.equal(`npm run release:${key}`);
      expect(scripts[`release:${key}`]).to.match(
        new RegExp(`@changesets/cli@3\\.\\d+\\.\\d+ ${key}`),
      );
    }
    expect(read(".github/workflows/release.yml")).to.match(/changesets\/action@\w+ # v2\./);
  });

  it("runs the tests before it publishes", () => {
    const tests = commands.findIndex((run) => run.startsWith("npm test"));
    expect(tests).to.be.within(0, jobs.npm.steps.indexOf(release));
  });

  it("publishes with npm provenance and least privilege", () => {
    expect(publishConfig).to.deep.equal({ access: "public", provenance: true });
    // npm 11.5.1 and later, which Node.js 24 includes, uses this OIDC token for trusted publishing if no npm token is
    // set.
    expect(jobs.npm.permissions["id-token"]).to.equal("write");
    expect(read(".github/workflows/release.yml")).not.to.match(/NPM_TOKEN|NODE_AUTH_TOKEN/);
    expect(Number(findStep(jobs.npm, "actions/setup-node").with?.["node-version"])).to.be.at.least(
      24,
    );
    expect(permissions).to.deep.equal({ contents: "read" });
    expect(jobs.image.permissions).to.deep.equal({ contents: "write" });
  });

  it("attaches the release notes and the image's SBOM to the release", () => {
    expect(commands.join("\n"))
      .to.contain('scripts/release/changelog.ts --notes > "$RUNNER_TEMP/notes.md"')
      .and.contain('gh release create "v$VERSION" --target "$GITHUB_SHA"');
    expect(jobs.image).to.include({ needs: "npm" });
    expect(jobs.image.if).to.contain("published == 'true'");
    const file = findStep(jobs.image, "anchore/sbom-action").with?.["output-file"] ?? "";
    expect(jobs.image.steps.at(-1)?.run).to.contain(`gh release upload "$TAG" ${file}`);
    const config = JSON.parse(read(".changeset/config.json")) as object;
    expect(config).to.include({ access: "public", baseBranch: "main", changelog: false });
  });

  it("publishes nothing before the long tests have passed", () => {
    expect(jobs.long.uses).to.equal("./.github/workflows/long.yml");
    expect(jobs.build.needs).to.include("long");
    expect(jobs.images.needs).to.equal("build");
    expect(jobs.npm.if).to.contain("needs.images.result == 'success'");
  });

  it("publishes the images before the package that has their digests, and signs them", () => {
    const order = ["scripts/release/join-images", "cosign sign"].map((command) =>
      jobs.images.steps.findIndex(({ run = "" }) => run.includes(command)),
    );
    expect(order)
      .to.deep.equal([...order].sort((a, b) => a - b))
      .and.not.to.include(-1);
    const digests = jobs.npm.steps.indexOf(findStep(jobs.npm, "actions/download-artifact"));
    expect(digests).to.be.within(0, jobs.npm.steps.indexOf(release));
    expect(read("scripts/release/push-images")).to.match(
      /release\/check-licenses "\$tag"\n +docker push/,
    );
  });

  it("moves the major version tag that docs/guides/pull-requests.md uses", () => {
    const [, major] =
      /opennebula-kubernetes@(v\d+)$/m.exec(read("docs/guides/pull-requests.md")) ?? [];
    expect(major).to.equal(`v${version.split(".")[0] ?? ""}`);
    expect(commands.at(-1)).to.contain('git push --force origin "v${VERSION%%.*}"');
  });
});
