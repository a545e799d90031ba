import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import { commandRegistry } from "../../cli/commands/registry";
import { resolveSettings } from "../../components/resolve";
import { packageName } from "../../components/util";
import { listAllAlertRules } from "../../scripts/docs/alertReference";
import { readExportedDocComments } from "../../scripts/docs/docComments";
import { generatedFiles } from "../../scripts/docs/generate";
import { readMetrics } from "../../scripts/docs/metricReference";
import { type Properties, readSchema, getShortName } from "../../scripts/docs/schema";
import { readSections } from "../../scripts/docs/tableOfContents";
import { projectRoot } from "../support/projectFiles";
import { listManualCommands, listTestedManualLocations } from "../support/util/manualCommands";
import { listPages, readExamples } from "../support/util/manualExamples";

function readText(path: string): string {
  return readFileSync(join(projectRoot, path), "utf8");
}

function listMatches(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map((match) => match[1] ?? "");
}

describe("the generated documentation", () => {
  for (const [file, content] of Object.entries(generatedFiles)) {
    it(`${file} is up to date`, async function () {
      // The CLI reference loads every command.
      this.timeout(120_000);
      const fresh = await content();
      expect(readText(file) === fresh, `it is stale: run \`npm run docs\``).to.equal(true);
    });
  }
});

const guides = listPages("docs");

const others = [
  ...["README.md", "CHANGELOG.md", "CONTRIBUTING.md", ".github/SECURITY.md"],
  ...listPages("contributing"),
  ...listPages("docker"),
];

/** Returns the URL fragments of a page's headings. */
function listAnchors(page: string): string[] {
  const prose = readText(page).replace(/^```[^]*?^```$/gm, "");
  return listMatches(prose, /^#+ (.+)$/gm).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^a-z0-9 _-]/g, "")
      .replaceAll(" ", "-"),
  );
}

function isLinkValid(page: string, link: string): boolean {
  const [path = "", anchor] = link.split("#");
  const target = path === "" ? page : join(dirname(page), path);
  if (!existsSync(join(projectRoot, target))) return false;
  return anchor === undefined || listAnchors(target).includes(anchor);
}

describe("links in the documentation", () => {
  const repository = "https://github.com/opennebula-kubernetes/opennebula-kubernetes/blob/main/";
  const isValid = (page: string, link: string): boolean =>
    link.startsWith(repository)
      ? isLinkValid("README.md", link.slice(repository.length))
      : /^https?:/.test(link) || isLinkValid(page, link);

  it("point to files and headings that exist", () => {
    const broken = [...others, ...guides].flatMap((page) =>
      listMatches(readText(page), /\]\(([^)\s]+)\)/g)
        .filter((link) => !isValid(page, link))
        .map((link) => `${page}: ${link}`),
    );
    expect(broken).to.deep.equal([]);
  });

  it("reach every page from the table of contents", () => {
    const listed = Object.values(readSections()).flatMap((pages) =>
      pages.map((page) => `docs/${page}`),
    );
    expect([...listed, "docs/README.md", "docs/_index.md"]).to.have.members(guides);
  });

  it("lead from each alert's runbook_url to its heading", () => {
    for (const { alert, annotations } of listAllAlertRules()) {
      expect(annotations.runbook_url).to.contain(repository).and.contain(`#${alert.toLowerCase()}`);
      expect(isValid("README.md", annotations.runbook_url), alert).to.equal(true);
    }
  });

  it("are valid where messages and comments in the code cite a page", () => {
    const sources = ["components", "cli", "docker"].map(readSources).join();
    const cited = listMatches(sources, /(?<!\w\/)\b(docs\/[\w/-]+\.md(?:#[\w-]+)?)/g);
    expect(cited).not.to.be.empty;
    expect(cited.filter((link) => !isLinkValid("README.md", link))).to.deep.equal([]);
  });
});

it("the metrics reference lists every metric that an alert uses", () => {
  const expressions = listAllAlertRules().map(({ expr }) => expr);
  const used = listMatches(expressions.join(), /\b(opennebula_\w+)/g);
  expect(used).not.to.be.empty;
  expect(readMetrics().map(([name]) => name)).to.include.members(used);
});

describe("the handwritten pages", () => {
  const handwritten = guides.filter((page) => !(page in generatedFiles));
  const all = ["README.md", ...handwritten].map(readText).join("\n");

  it("name scripts that exist", () => {
    const { scripts } = JSON.parse(readText("package.json")) as { scripts: Record<string, string> };
    const named = listMatches(all, /npm run ([a-z][a-z-]*)/g);
    expect(named).not.to.be.empty;
    expect(Object.keys(scripts)).to.include.members([...named, "test"]);
  });

  it("deploy the README's program in the tutorial", () => {
    expect(readExamples("docs/getting-started/deploy.md")[0]).to.equal(
      readExamples("README.md")[0],
    );
  });

  it("show the program of examples/transforms", () => {
    expect(readExamples("docs/configuration/customization.md")).to.include(
      readText("examples/transforms/index.ts"),
    );
  });

  it("name CLI commands that exist", () => {
    const named = listMatches(all, /npx opennebula-kubernetes ([a-z][a-z-]*)/g);
    expect(named).not.to.be.empty;
    expect(Object.keys(commandRegistry)).to.include.members(named);
  });

  it("use only options that the CLI reference lists", () => {
    // The excluded commands pass options on to other programs.
    const pattern =
      /npx opennebula-kubernetes (?!(?:one|pulumi|up|preview|destroy) )((?:\\\n|[^\n`|#&])+)/g;
    const used = listMatches(listMatches(all, pattern).join(" "), / (--[a-z-]+)/g);
    const listed = listMatches(readText("docs/reference/cli.md"), /(--[a-z-]+)/g);
    expect(used).to.include("--map-network");
    expect(used.filter((option) => !listed.includes(option))).to.deep.equal([]);
  });

  it("name inputs that exist", () => {
    const inputs = listInputPaths();
    const groups = new Set(inputs.map((path) => path.split(".")[0] ?? ""));
    const named = listMatches(all, /`([a-z][A-Za-z]*(?:\.[A-Za-z]+)+)[:`]/g);
    const ours = named.filter((path) => groups.has(path.split(".")[0] ?? ""));
    expect(ours).not.to.be.empty;
    expect(ours.filter((path) => !inputs.includes(path))).to.deep.equal([]);
  });

  it("quote messages as the sources have them", () => {
    const ours = readText("docs/reference/error-messages.md");
    const quoted = listMatches(ours, /"([^"\n]{4,}?)"/g).flatMap((phrase) => phrase.split(/ *… */));
    const sources = ["components", "cli", "docker"].map(readSources).join();
    expect(quoted.filter((phrase) => !sources.includes(phrase))).to.deep.equal([]);
  });

  it("contain only stack configurations that the component accepts", () => {
    const blocks = listMatches(all, /```yaml\n( *config:\n[\s\S]*?)```/g);
    expect(blocks).not.to.be.empty;
    for (const block of blocks) resolveStack(block);
  });
});

describe("the emergency pages", () => {
  const links = listMatches(readText("docs/operations/runbook.md"), /\]\(([a-z./-]+\.md)/g);
  const pages = links.map((link) => posix.join("operations", link));
  const others = [
    "operations/runbook.md",
    "security/users.md",
    "hosts/shared-storage.md",
    "backup/front-end.md",
    "backup/immutable-copies.md",
    "hosts/add-hosts.md",
  ];
  const places = [...new Set([...others, ...pages])]
    .flatMap(listManualCommands)
    .map(({ page, location }) => `${page}: ${location}`);
  const list = load(readText("tests/unrun.yaml")) as Record<string, Record<string, string>>;
  const exempt = Object.entries(list).flatMap(([page, reasons]) =>
    Object.keys(reasons).map((place) => `${page}: ${place}`),
  );

  it("have a test for each command, or an exemption in tests/unrun.yaml", () => {
    const run = listTestedManualLocations();
    const untested = places.filter((place) => !run.has(place));
    expect({
      missing: untested.filter((place) => !exempt.includes(place)),
      obsoleteExemptions: exempt.filter((place) => !untested.includes(place)),
    }).to.deep.equal({ missing: [], obsoleteExemptions: [] });
  });
});

describe("the README", () => {
  const readme = readText("README.md");

  it("starts with the two commands that CI runs in a fresh clone", () => {
    const [block = ""] = listMatches(readme, /```sh\n([^]*?)```/g);
    const commands = block.trim().split("\n");
    const script = readText(".ci/new-machine").replace(/ --no-audit --no-fund| "\$@"/g, "");
    expect(commands)
      .to.have.length(2)
      .and.deep.equal(listMatches(script, /^(npm .+)$/gm));
  });
});

describe("the production sample", () => {
  it("is valid and follows the production checklist", () => {
    const args = resolveStack(readText("Pulumi.cloud.yaml"));
    expect(args)
      .to.include.keys("hostname", "tls", "database", "metrics")
      .and.include({ replicas: 3 });
    for (const input of [
      "access.hypervisorRanges",
      "access.clientRanges",
      "backup.repository.s3",
      "backup.copy",
      "vmBackup.copy",
    ]) {
      expect(args).to.have.nested.property(input);
    }
    expect(args).to.have.nested.property("image.reference").that.contains("@sha256:");
  });
});

describe("the pages for Pulumi's Registry", () => {
  const overview = readText("docs/_index.md");
  const installation = readText("docs/installation-configuration.md");

  it("start with the front matter that the Registry requires", () => {
    for (const page of [overview, installation]) {
      expect(page).to.match(/^---\ntitle: .+\nmeta_desc: .{50,160}\nlayout: package\n---\n/);
    }
  });

  for (const [language, example] of [
    ["typescript", "minimal/index.ts"],
    ["python", "python/__main__.py"],
    ["go", "go/main.go"],
    ["csharp", "csharp/Program.cs"],
    ["java", "java/src/main/java/one/App.java"],
    ["yaml", "yaml/Pulumi.yaml"],
  ] as const) {
    it(`show the example in ${language}`, () => {
      const [, shown] = new RegExp(`\`\`\`${language}\n([^]*?)\`\`\``).exec(overview) ?? [];
      // The example adds the package from a local path, unlike the page.
      const program = readText(`examples/${example}`).replace(/^#.*\npackages:\n( .*\n)*/m, "");
      expect(shown).to.equal(program);
    });
  }

  it("reference the released version and its major version tag", () => {
    const { version } = JSON.parse(readText("package.json")) as { version: string };
    const tags = [...installation.matchAll(/opennebula-kubernetes(?:@|\/tree\/)(v[\d.]+)/g)];
    expect(tags.map(([, tag]) => tag)).to.deep.equal([
      `v${version}`,
      `v${version.split(".")[0] ?? ""}`,
    ]);
  });
});

/** Validates a stack configuration file as the component does, and returns its inputs. */
function resolveStack(yaml: string): object {
  const { config } = load(yaml) as { config: Record<string, unknown> };
  const {
    name: _name,
    protect: _protect,
    ...args
  } = Object.fromEntries(
    Object.entries(config).map(([key, value]) => [key.replace(`${packageName}:`, ""), value]),
  );
  const image = { reference: "registry.example.net/opennebula:7.4.0" };
  resolveSettings("one", { version: "7.4.0", image, ...args });
  return args;
}

/** Concatenates the files below a directory, and joins string literals that continue on the next line. */
function readSources(directory: string): string {
  return readdirSync(join(projectRoot, directory), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), "utf8"))
    .join("\n")
    .replace(/["'`] [+\\]\s+["'`]/g, "")
    .replace(/\\(?=["'`$])/g, "");
}

/** Lists the property paths of all inputs, such as "image.build.registry". */
function listInputPaths(): string[] {
  const { inputs, types } = readSchema();
  const ours = readExportedDocComments();
  const listPaths = (prefix: string, properties: Properties): string[] =>
    Object.entries(properties).flatMap(([name, { $ref = "" }]) => {
      const type = getShortName($ref);
      const nested = ours.has(type) ? (types.get(type)?.properties ?? {}) : {};
      return [`${prefix}${name}`, ...listPaths(`${prefix}${name}.`, nested)];
    });
  return listPaths("", inputs);
}
