import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { resolveSettings } from "../../../components/resolve";
import type { OpenNebulaArgs } from "../../../index";
import { chances, someOf } from "../../support/chances";
import { runCommand } from "../../support/command";
import { removeNamespace } from "../../support/kubectl";
import { builtImage, engineEnvironment, EngineProject } from "../../support/project";
import { testImage } from "../../support/testImage";
import { furtherChanges, typicalBase, typicalChanges } from "../../support/typicalChanges";

const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 8);
const seconds = Number(process.env["OPENNEBULA_TEST_SECONDS"] ?? 1200);
const seed = Number(process.env["OPENNEBULA_TEST_SEED"] ?? Date.now() % 100_000);

/** One `up` changes all of them, and costs little more than for one. */
const names = ["sentences-a", "sentences-b", "sentences-c"];

// Others need an image, a volume, a server, hypervisors, or a node with a label or a port for themselves.
const lacking = [
  "database",
  "image",
  "namespace",
  "replicas",
  "restore",
  "scheduling",
  "storage",
  "version",
  "vmBackup",
];
const changes = [...typicalChanges, ...furtherChanges].filter(
  ({ args }) =>
    lacking.every((name) => !(name in args)) &&
    args.expose?.type !== "NodePort" &&
    args.tls?.issuer === undefined &&
    args.tls?.certificateSecret === undefined,
);

const program = `
const { readFileSync } = require("node:fs");
const { join } = require("node:path");
const { OpenNebula } = require("../bin/index.js");
const declared = JSON.parse(readFileSync(join(__dirname, "front-ends.json"), "utf8"));
for (const [name, args] of Object.entries(declared)) new OpenNebula(name, args);
`;

const request = { resources: { requests: { cpu: "1m" } } };
const services = { oned: request, hem: request, fireedge: request, guacd: request, sshd: request };

interface Choice {
  readonly titles: readonly string[];
  readonly args: Partial<OpenNebulaArgs>;
}

/** Some changes that the component takes together. */
function choice(count: number, chance: () => number): Choice {
  for (;;) {
    const some = someOf(changes, count, chance);
    const args = Object.assign({}, ...some.map((one) => one.args)) as Partial<OpenNebulaArgs>;
    try {
      resolveSettings("one", { ...typicalBase, ...args });
      return { titles: some.map(({ title }) => title), args };
    } catch {
      // Another one is tried.
    }
  }
}

// A sentence that turns out wrong here gets a row in tests/fixtures/typical-changes.yaml.
describe(`what \`up\` says before random changes, with the seed ${seed}`, function () {
  this.timeout(600_000);
  const chance = chances(seed);
  let project: EngineProject;
  let small: Partial<OpenNebulaArgs>;
  const tally = { right: 0, all: 0 };
  const end = performance.now() + 1000 * seconds;

  before(async () => {
    const { reference, version } = await testImage();
    project = await EngineProject.withFrontEnd("sentences-test", await builtImage());
    writeFileSync(join(project.folder, "stack", "start.js"), program);
    small = {
      version,
      image: { reference },
      storage: { size: "1Gi" },
      services,
      startTimeoutSeconds: 200,
      enrolment: {
        onFailure: "warn",
        timeoutSeconds: 10,
      },
    };
    await up(names.map(() => ({})));
  });

  after(async () => {
    process.stdout.write(`    ${tally.right} of ${tally.all} sentences came true\n`);
    await project.stack.destroy();
    for (const name of names) await removeNamespace(name);
  });

  /** Gives each front-end its changes beside the base, and answers with what \`up\` says at its end. */
  async function up(changed: readonly Partial<OpenNebulaArgs>[]): Promise<string> {
    const { folder } = project;
    const all = names.map((name, at) => {
      const own = changed[at];
      return [
        name,
        { ...typicalBase, ...small, ...own, services: { ...services, ...own?.services } },
      ];
    });
    const text = JSON.stringify(Object.fromEntries(all));
    writeFileSync(join(folder, "stack", "front-ends.json"), text);
    const command = ["bin/cli/main.js", "up", "--stack", "test", "--yes"];
    const env = { ...process.env, ...engineEnvironment(folder) };
    const place = { cwd: folder, env, seconds: 500 };
    const { code, stdout, stderr } = await runCommand(process.execPath, command, place);
    expect(code, stderr).to.equal(0);
    return stdout;
  }

  for (let round = 0; round < rounds; round += 1) {
    // What a front-end doesn't get again, it takes back.
    const some = names.map(() => choice(1 + Math.floor(chance() * 3), chance));
    it(`comes true for ${some.map(({ titles }) => titles.join(", ")).join("; ")}`, async function () {
      if (performance.now() > end) this.skip();
      const said = await up(some.map(({ args }) => args));
      const [, right, all] = /(\d+) of (\d+) sentences of the plan came true/.exec(said) ?? [];
      tally.right += Number(right ?? 0);
      tally.all += Number(all ?? 0);
      expect(said).not.to.contain("Wrong: ");
    });
  }
});
