import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { resolveSettings } from "../../../../components/resolve";
import type { OpenNebulaArgs } from "../../../../index";
import {
  getTestImageConfig,
  buildEngineEnv,
  EngineProject,
} from "../../../support/engine/engineProject";
import { getTestImage } from "../../../support/image/testImage";
import { removeNamespace } from "../../../support/kubernetes/kubectl";
import { furtherChanges, typicalBase, typicalChanges } from "../../../support/plan/typicalChanges";
import { createRandom, sampleRandom } from "../../../support/util/random";
import { runCommand } from "../../../support/util/runCommand";

const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 2);
const seed = Number(process.env["OPENNEBULA_TEST_SEED"] ?? 1);

/** One `up` updates all of these front-ends, which takes little longer than updating one. */
const names = ["sentences-a", "sentences-b", "sentences-c"];

// Changes to these inputs need an image, a volume, a database server, hypervisors, or a dedicated node label or port.
const unsupportedInputs = [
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
    unsupportedInputs.every((name) => !(name in args)) &&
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

interface ChangeSet {
  readonly titles: readonly string[];
  readonly args: Partial<OpenNebulaArgs>;
}

/** Picks `count` random changes that pass validation together. */
function pickChanges(count: number, chance: () => number): ChangeSet {
  for (;;) {
    const picked = sampleRandom(changes, count, chance);
    const args = Object.assign(
      {},
      ...picked.map((change) => change.args),
    ) as Partial<OpenNebulaArgs>;
    // The next round would revert this change, which a guard rejects.
    if (args.keyRotation?.monitorKeyGeneration !== undefined) continue;
    try {
      resolveSettings("one", { ...typicalBase, ...args });
      return { titles: picked.map(({ title }) => title), args };
    } catch {
      // Try another combination.
    }
  }
}

// When this test finds a wrong plan item, add its change to tests/fixtures/typical-changes.yaml.
describe(`plan for random changes (seed ${seed})`, function () {
  this.timeout(600_000);
  const chance = createRandom(seed);
  let project: EngineProject;
  let baseArgs: Partial<OpenNebulaArgs>;
  const tally = { matched: 0, planned: 0 };

  before(async () => {
    const { reference, version } = await getTestImage();
    project = await EngineProject.withFrontEnd("sentences-test", await getTestImageConfig());
    writeFileSync(join(project.directory, "stack", "start.js"), program);
    baseArgs = {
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
    process.stdout.write(`    ${tally.matched} of ${tally.planned} planned changes matched\n`);
    await project.stack.destroy();
    for (const name of names) await removeNamespace(name);
  });

  /** Runs `up` with the base inputs plus the given changes for each front-end, and returns its output. */
  async function up(changed: readonly Partial<OpenNebulaArgs>[]): Promise<string> {
    const { directory } = project;
    const frontEnds = names.map((name, index) => {
      const overrides = changed[index];
      return [
        name,
        {
          ...typicalBase,
          ...baseArgs,
          ...overrides,
          services: { ...services, ...overrides?.services },
        },
      ];
    });
    const text = JSON.stringify(Object.fromEntries(frontEnds));
    writeFileSync(join(directory, "stack", "front-ends.json"), text);
    const command = ["bin/cli/main.js", "up", "--stack", "test", "--yes"];
    const env = { ...process.env, ...buildEngineEnv(directory) };
    const options = { cwd: directory, env, seconds: 500 };
    const { code, stdout, stderr } = await runCommand(process.execPath, command, options);
    expect(code, stderr).to.equal(0);
    return stdout;
  }

  for (let round = 0; round < rounds; round += 1) {
    // Each round also reverts the changes of the previous round.
    const picked = names.map(() => pickChanges(1 + Math.floor(chance() * 3), chance));
    it(`matches the update for ${picked.map(({ titles }) => titles.join(", ")).join("; ")}`, async () => {
      const output = await up(picked.map(({ args }) => args));
      const summary = /(\d+) of (\d+) planned changes matched the update/.exec(output) ?? [];
      const [matched, planned] = [Number(summary[1] ?? 0), Number(summary[2] ?? 0)];
      tally.matched += matched;
      tally.planned += planned;
      expect(output).not.to.match(/Mismatch: |Unplanned change: /);
      expect(matched, output).to.equal(planned);
    });
  }
});
