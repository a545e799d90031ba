import { expect } from "chai";
import {
  getArray,
  getObjects,
  getString,
  getValue,
  type Json,
  tryParseJson,
} from "../../../../cli/lib/util/json";
import type { PackedProject } from "../../../support/engine/packedProject";
import { createSiteProject } from "../../../support/engine/siteProject";
import { surroundedProgram, userPrograms } from "../../../support/engine/userPrograms";
import { removeNamespace } from "../../../support/kubernetes/kubectl";
import { minimal } from "../../../support/scenarios";
import { createRandom, sampleRandom } from "../../../support/util/random";
import { runCommand } from "../../../support/util/runCommand";

const seed = Number(process.env["OPENNEBULA_TEST_SEED"] ?? 1);
const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 1);
const namespace = "random-edits";
const variables = { PULUMI_NODEJS_TRANSPILE_ONLY: "true" };

// A preview needs a state, but no running front-end. No node takes these pods, and Pulumi doesn't wait for them.
const args = {
  ...minimal,
  namespace,
  createNamespace: false,
  storage: { size: "1Gi", retain: false },
  scheduling: { nodeSelector: { "example.net/absent": "true" } },
  // An update would wait for a pod to bind the backup volume.
  backup: { enabled: false },
};
const skipAwait = `pulumi.runtime.registerResourceTransform(({ type, props, opts }) => {
  if (!type.startsWith("kubernetes:") || props.spec?.type === "LoadBalancer") return undefined;
  const annotations = { ...props.metadata?.annotations, "pulumi.com/skipAwait": "true", "pulumi.com/replaceUnready": "false" };
  delete annotations["pulumi.com/waitFor"];
  return { opts, props: { ...props, status: undefined, metadata: { ...props.metadata, annotations } } };
});
const note = (name, text) => new k8s.core.v1.ConfigMap(name, { metadata: { namespace: args.namespace }, data: { text } });
const refer = (name) => new pulumi.StackReference(name, { name: "organization/infra/test" });
`;

type Edit = readonly [from: string, to: string];

/** Code that an offline evaluation runs only in part, and its edits. Each program gets one entry. */
const additions: readonly (readonly [code: string, ...edits: Edit[]])[] = [
  [
    'const end = "a"; note("closure", refer("a").getOutput("blue").apply((text) => text + end));',
    ['end = "a"', 'end = "b"'],
    ["text + end", "text.concat(end)"],
  ],
  [
    'note("split", refer("b").getOutput("blue").apply((text) => text.split(".").join(",")));',
    ['join(",")', 'join(";")'],
    ['"b").getOutput("blue")', '"b").getOutput("azure")'],
  ],
  [
    'refer("c").getOutput("blue").apply(() => { note("inner", "a"); });',
    ['"inner", "a"', '"inner", "b"'],
  ],
  [
    'note("branch", refer("d").getOutputValue("disabled").then((off) => (off ? "off" : "on")));',
    ['"off"', '"down"'],
    ['"on"', '"up"'],
  ],
];
const commonEdits: readonly Edit[] = [
  ["COLOR", "green"],
  ["...args,", '...args, timeZone: "Europe/Berlin",'],
  ["...args,", "...args, replicas: 1,"],
  ["const note", "const unused = 1;\nconst note"],
];
/** Edits of `surroundedProgram`. They are only previewed, so the requested addresses needn't exist. */
const addressEdits: readonly Edit[] = [
  ["annotations: {} }", 'annotations: { "metallb.io/loadBalancerIPs": "192.0.2.60" } }'],
  ["annotations: {} }", 'annotations: { "metallb.io/address-pool": "other" } }'],
  ["annotations: {} }", 'annotations: { "example.net/team": "cloud" } }'],
  ['type: "LoadBalancer", annotations', 'externalIPs: ["192.0.2.60"], annotations'],
];
const surroundingEdits: readonly Edit[] = [
  ["length: 20", "length: 21"],
  ["{ token: result }", '{ token: result, user: "a" }'],
  ['ServiceAccount("reader"', 'ServiceAccount("writer"'],
  ["Token: false", "Token: true"],
  ['new k8s.core.v1.ConfigMap("record"', 'false && new k8s.core.v1.ConfigMap("record"'],
];
const layoutEdits: readonly Edit[] = [
  ["=> ", "=> /* A comment. */ "],
  ['"', "'"],
  ["(text) =>", "text =>"],
  [", ", ",\n    "],
  [";\n", "; // A comment.\n\n"],
];

function listSentences(plan: Json | undefined) {
  return getObjects(plan, "plan").flatMap((section) => getObjects(section, "sentences"));
}

function formatStep(step: Json): string {
  return ["operation", "type", "name"].map((key) => getString(step, key)).join(" ");
}

describe(`\`diff\` claims no more than the engine's preview shows (seed ${seed})`, function () {
  this.timeout(900_000);
  const random = createRandom(seed);
  let project: PackedProject;

  before(async () => {
    project = await createSiteProject(args);
  });
  after(() => removeNamespace(namespace));

  async function runDiff(...flags: string[]) {
    const command = [...project.cli.slice(1), "diff", "--base=main", "--format=json", ...flags];
    const options = { cwd: project.path, env: { ...project.env, ...variables }, seconds: 600 };
    const { code, stdout, stderr } = await runCommand(process.execPath, command, options);
    expect(stdout, stderr).not.to.equal("");
    return { code, plan: getObjects(tryParseJson(stdout), "stacks")[0], stdout };
  }

  async function compareWithEngine(): Promise<void> {
    const { code, plan, stdout } = await runDiff("--engine");
    expect(getValue(plan, "engine", "missing") ?? getValue(plan, "offlineError")).to.equal(
      undefined,
    );
    const previewed = getObjects(plan, "engine", "resources").map(formatStep);
    const isCertain = (entry: Json) => getValue(entry, "uncertain") === false;
    expect(code === 0, stdout).to.equal(previewed.length === 0);
    expect(previewed, stdout).to.include.members(
      getObjects(plan, "resources").filter(isCertain).map(formatStep),
    );
    // The offline plan may deny a restart only if it has a caveat.
    const hasRestart = (side: Json | undefined) =>
      listSentences(side).some((item) => getString(item, "topic") === "restart");
    const hasCaveat = listSentences(plan).some((item) => getString(item, "topic") === "unknown");
    if (hasRestart(getValue(plan, "engine")) && !hasCaveat) {
      expect(hasRestart(plan), stdout).to.equal(true);
    }
    if (previewed.length === 0) expect(listSentences(plan).filter(isCertain), stdout).to.be.empty;
    // The list of unknown inputs doesn't count, because a plan has it with or without an edit.
    else {
      expect([...listSentences(plan), ...getArray(plan, "uncompared", "caveats")], stdout).not.to.be
        .empty;
    }
  }

  const shuffled = sampleRandom(additions, additions.length, random);
  const programs = { ...userPrograms, "a load balancer and other resources": surroundedProgram };
  for (const [index, [title, { files }]] of Object.entries(programs).entries()) {
    // Enrolling hosts needs a running front-end.
    if (Object.values(files).join().includes("hypervisors")) continue;
    const [addition = "", ...ownEdits] = shuffled[index % shuffled.length] ?? [];
    const programEdits =
      files === surroundedProgram.files
        ? [...addressEdits, ...sampleRandom(surroundingEdits, rounds + 1, random)]
        : [];
    const preamble = `${skipAwait}${addition}\n`;
    const write = (edits: readonly Edit[]): void => {
      for (const [name, text] of Object.entries(files)) {
        const program = text.replace(/^const \{ args.*\n/m, (line) => line + preamble);
        const edited =
          program === text ? text : edits.reduce((code, edit) => code.replaceAll(...edit), program);
        project.write(name, edited.replaceAll("COLOR", "blue"));
      }
    };

    describe(`for a program with ${title}`, () => {
      before(async () => {
        await project.succeed(["git", "reset", "--hard", "empty"]);
        write([]);
        await project.commit();
        await project.succeed(["pulumi", "up", "--yes", "--skip-preview"], variables);
      });

      const layout = sampleRandom(layoutEdits, 3, random);
      it("and other comments and formatting", async () => {
        write(layout);
        const { code, plan, stdout } = await runDiff();
        expect([code, getValue(plan, "uncompared", "caveats")], stdout).to.deep.equal([
          0,
          undefined,
        ]);
      });

      const common = sampleRandom(commonEdits, rounds, random);
      for (const edit of [...ownEdits, ...programEdits, ...common]) {
        it(`and the edit ${JSON.stringify(edit)}`, async () => {
          write([edit, ...layout]);
          await compareWithEngine();
        });
      }

      if (title !== "a StackReference") return;
      it("and code that fails only in the preview", async () => {
        write([
          ["const infra", 'note("missing", refer("e").requireOutput("missing"));\nconst infra'],
        ]);
        const { code, plan } = await runDiff("--engine", "--fail-on=grave");
        expect([code, getValue(plan, "engine", "started")]).to.deep.equal([2, true]);
      });

      it("and code that fails only offline", async () => {
        const parsed =
          'refer("json").getOutputValue("disabled").then((off) => String(JSON.parse(off)))';
        write([["const infra", `note("parsed", ${parsed});\nconst infra`]]);
        const { code, plan } = await runDiff("--engine");
        expect(code).to.equal(3);
        expect(getString(plan, "offlineError")).to.contain("JSON");
      });
    });
  }
});
