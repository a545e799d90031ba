import { expect } from "chai";
import { toDesiredState } from "../../cli/lib/pulumi/desiredState";
import { OpenNebula } from "../../index";
import { previousRelease, requireCommit } from "../support/image/release";
import { useFakeApiServer } from "../support/kubernetes/fakeApiServer";
import { useTools } from "../support/mocha/tools";
import { evaluateFunction } from "../support/pulumi/evaluateInProcess";
import {
  listCommandLines,
  observeCommand,
  observeHelp,
  observeOfflineCommands,
} from "../support/releases/commands";
import { listDifferences } from "../support/releases/differences";
import { listPrograms, observeProgram, observeTypes } from "../support/releases/programs";
import { loadRelease, loadWorkTree, type Release } from "../support/releases/release";
import { minimal } from "../support/scenarios";

/** The only differences that pass, with the reason. */
const intended: readonly (readonly [path: RegExp, reason: string])[] = [
  [
    / > (hostScript|prepareCommand|login > script)$/,
    "The host setup script no longer undoes old AppArmor settings.",
  ],
  [/ > OPENNEBULA_HIDDEN_ROLES$/, "Running guests keep their HTTP URL for OneGate."],
  [/ > OPENNEBULA_SETTINGS_DIGEST$/, "The `tproxy` entry for OneGate is encrypted."],
  [/ > OPENNEBULA_CERTIFICATE$/, "The exporter reads the certificate that the pod has renewed."],
  [/^types > .* > sshAgent$/, "The shared SSH agent is gone. Its only setting had no effect."],
  [/^types > .* > (plain|language)$/, "More inputs accept Outputs in the SDKs."],
  [
    /> (env > prepare > OPENNEBULA_(TPROXY|MONITOR_ADDRESS)|hypervisors.json > (onFailure|onegate))$|initContainers\[\]\.command/,
    "Only earlier images needed these.",
  ],
];

const s3 = (bucket: string) => ({ bucket, accessKeyId: bucket, secretAccessKey: "canary-key" });
const cloud = {
  ...minimal,
  hypervisors: [{ name: "kvm1" }],
  restore: { repository: { s3: s3("first-site") }, password: "canary-backup-password" },
  backup: { copy: { s3: s3("copies") } },
  vmBackup: { repository: { s3: s3("vms") }, copy: { s3: s3("copies") } },
};

describe("today's code, compared with the previous release", () => {
  useTools("git", "tar", "bash");
  const cluster = useFakeApiServer();
  let current: Release;

  let release: Release;
  let offline: Promise<unknown>;

  async function compare(title: string, observe: (of: Release) => Promise<object>) {
    const released = await observe(release);
    return listDifferences(released, await observe(current), title)
      .filter(({ path }) => !intended.some(([pattern]) => pattern.test(path)))
      .map((difference) => JSON.stringify(difference).slice(0, 400));
  }

  before(async function () {
    await requireCommit(this, previousRelease);
    current = await loadWorkTree();
    release = await loadRelease(previousRelease);
    // These commands run in child processes, beside the other tests.
    offline = compare("offline", observeOfflineCommands).catch((error: unknown) => error);
  });

  it("has its exports, inputs and outputs", async () => {
    expect(await compare("types", (of) => Promise.resolve(observeTypes(of)))).to.deep.equal([]);
  });

  it("gives its examples and its manual's settings the same effect", async () => {
    const programs = listPrograms(release);
    expect(programs).to.have.length.above(30);
    const differences: string[] = [];
    for (const program of programs) {
      const observe = (of: Release) => observeProgram(of, program, of === current);
      differences.push(...(await compare(program.title, observe)));
    }
    expect(differences).to.deep.equal([]);
  });

  it("has its commands and flags", async () => {
    expect(await observeHelp(release)).to.have.nested.property("vm-backup.restore.--disk");
    expect(await compare("help", observeHelp)).to.deep.equal([]);
  });

  it("gives its manual's command lines the same exit codes and JSON keys", async () => {
    const stack = toDesiredState(
      await evaluateFunction(() => new OpenNebula("one", cloud).namespace),
    );
    const lines = await listCommandLines(release);
    expect(lines).to.include("failover --yes --json");
    // Two equal failures would prove nothing.
    for (const line of ["login", "status", "backup", "logs", "vm-backup list --from-restore"]) {
      const result = await observeCommand(release, line, cluster, stack);
      expect(result, line).to.have.nested.property("healthy.code", 0);
    }
    const differences: string[] = [];
    for (const line of lines) {
      differences.push(...(await compare(line, (of) => observeCommand(of, line, cluster, stack))));
    }
    expect(differences).to.deep.equal([]);
  });

  it("gives `diff` and `manifests` the same exit codes and JSON keys", async () => {
    expect(await offline).to.deep.equal([]);
  });
});
