import { expect } from "chai";
import { toDesiredState } from "../../cli/lib/pulumi/desiredState";
import { OpenNebula } from "../../index";
import { previousRelease, releaseWithoutDrain, requireCommit } from "../support/image/release";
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

const hostCommands = [
  / > outputs > (enrol|prepare)Command$/,
  "The commands failed if they ended with a carriage return.",
] as const;

const emptyAccount = [
  /> manifests --json > keys > .*\.serviceAccount: string$/,
  "The empty field didn't reach the cluster, so a pod kept a deleted ServiceAccount.",
] as const;

/** The only differences that pass: the wrong results of each release, with the reason. */
const corrections: Readonly<Record<string, readonly (readonly [path: RegExp, reason: string])[]>> =
  {
    [previousRelease]: [hostCommands, emptyAccount],
    [releaseWithoutDrain]: [
      hostCommands,
      emptyAccount,
      [
        /^failover( --(dry-run|yes|json))* > healthy /,
        "Data that stays behind blocked the plan, which broke the command lines of the release before.",
      ],
    ],
  };

const s3 = (bucket: string) => ({ bucket, accessKeyId: bucket, secretAccessKey: "canary-key" });
const cloud = {
  ...minimal,
  hypervisors: [{ name: "kvm1" }],
  restore: { repository: { s3: s3("first-site") }, password: "canary-backup-password" },
  backup: { copy: { s3: s3("copies") } },
  vmBackup: { repository: { s3: s3("vms") }, copy: { s3: s3("copies") } },
};

describe("today's code, compared with a release", () => {
  useTools("git", "tar", "bash");
  const cluster = useFakeApiServer();
  /** Today's observations by input. Most inputs are in both manuals. */
  const observations = new Map<string, Promise<object>>();
  let current: Release;

  before(async () => {
    current = await loadWorkTree();
  });

  for (const [commit, allowed] of Object.entries(corrections)) {
    describe(commit, () => {
      let release: Release;
      let offline: Promise<unknown>;

      async function compare(
        title: string,
        observe: (of: Release) => Promise<object>,
        key = title,
      ) {
        const released = await observe(release);
        if (!observations.has(key)) observations.set(key, observe(current));
        return listDifferences(released, await observations.get(key), title)
          .filter(({ path }) => !allowed.some(([pattern]) => pattern.test(path)))
          .map((difference) => JSON.stringify(difference).slice(0, 400));
      }

      before(async function () {
        await requireCommit(this, commit);
        release = await loadRelease(commit);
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
          const observe = (of: Release) => observeProgram(of, program);
          differences.push(...(await compare(program.title, observe, program.source)));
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
          differences.push(
            ...(await compare(line, (of) => observeCommand(of, line, cluster, stack))),
          );
        }
        expect(differences).to.deep.equal([]);
      });

      it("gives `diff` and `manifests` the same exit codes and JSON keys", async () => {
        expect(await offline).to.deep.equal([]);
      });
    });
  }
});
