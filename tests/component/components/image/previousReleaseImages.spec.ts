import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import {
  deployContractCases,
  getObjectFiles,
  type ImageInputs,
  extractImageInputs,
} from "../../../support/image/imageContract";
import {
  extractCommit,
  previousRelease,
  releaseWithoutTls,
  requireCommit,
} from "../../../support/image/release";
import { useTools } from "../../../support/mocha/tools";
import { projectRoot } from "../../../support/projectFiles";
import { copyImageScripts } from "../../../support/scripts/imageScripts";
import type { JsonObject } from "../../../support/util/jsonPath";
import { runCommand } from "../../../support/util/runCommand";

const contracts = join(projectRoot, "tests", "fixtures", "images");

/** Commits whose images read plan files differently. Add the commit of each release. */
const releases = {
  "05b33cd": "the oldest supported image",
  "52503d3": "federation",
  "55b2689": "VM backups",
  dba368d: "immutable copies",
  bf21d9d: "leases",
  "76ec1bd": "format 1",
  ed02ef8: "every required entry of format 1",
  [releaseWithoutTls]: "the last release without TLS",
  [previousRelease]: "the previous release",
};

/** Maps each plan file to the Ruby library in the image that parses it. */
const readers = new Map([
  ["hypervisors.json", "enrolment/plan"],
  ["settings.json", "vm-backup/plan"],
]);

/** Confined daemons have only the parts of these that they read. tests/long/engine/confinement.spec.ts runs an earlier image with them. */
const withdrawnMounts: Readonly<Record<string, string>> = {
  fireedge: "/etc/one /run /var/lib/one/remotes /var/lib/one/datastores",
  guacd: "/etc/one /run /var/lib/one /var/lib/one/remotes /var/lib/one/datastores /var/tmp",
  oneflow: "/etc/one /run /var/lib/one/remotes /var/lib/one/datastores /var/tmp",
  onegate: "/etc/one /run /var/lib/one/remotes /var/lib/one/datastores /var/tmp",
};

const splitNames = (text = ""): string[] => text.split(" ").filter((name) => name !== "");

describe("the image of a previous release", () => {
  let current: Readonly<Record<string, readonly JsonObject[]>>;

  before(async () => {
    current = await deployContractCases();
  });

  for (const file of readdirSync(contracts)) {
    const commit = file.replace(".json", "");
    const previous = JSON.parse(readFileSync(join(contracts, file), "utf8")) as Record<
      string,
      ImageInputs
    >;

    it(`still receives every variable and file that the component of ${commit} provided`, () => {
      const missing = Object.entries(previous).flatMap(([deployment, roles]) => {
        const given = extractImageInputs(current[deployment] ?? []);
        return Object.entries(roles).flatMap(([role, names]) =>
          splitNames(names)
            .filter((name) => !splitNames(given[role]).includes(name))
            .filter((name) => !splitNames(withdrawnMounts[role]).includes(name))
            .map((name) => `${deployment}: ${role}: ${name}`),
        );
      });
      expect(missing).to.deep.equal([]);
    });

    it(`isn't run with an entrypoint command that ${commit} lacks`, () => {
      const added = Object.entries(previous).flatMap(([deployment, roles]) =>
        Object.keys(extractImageInputs(current[deployment] ?? [])).filter(
          (role) => !(role in roles),
        ),
      );
      expect(added).to.deep.equal([]);
    });
  }

  describe("parses the current plan files", () => {
    useTools("git", "ruby", "tar", "bash");

    for (const [commit, feature] of Object.entries(releases)) {
      it(`with the scripts of ${commit} (${feature})`, async function () {
        await requireCommit(this, commit);
        const library = await extractLibrary(commit);
        const files = Object.values(current)
          .flat()
          .flatMap((object) => Object.entries(getObjectFiles(object)));
        for (const [file, text] of files) {
          const reader = join(library, readers.get(file) ?? "none");
          if (typeof text === "string" && existsSync(`${reader}.rb`)) {
            await expectReadable(reader, text);
          }
        }
      });
    }
  });
});

/** Extracts the image scripts of a commit and returns their directory. */
async function extractLibrary(commit: string): Promise<string> {
  const directory = await extractCommit(commit, "docker");
  copyImageScripts(join(directory, "installed"), join(directory, "docker"));
  return join(directory, "installed");
}

async function expectReadable(reader: string, plan: string): Promise<void> {
  // Older images define `Plan` outside of any module.
  const script = `
    plan = ObjectSpace.each_object(Class).find { |one| one.name.to_s.split("::").last == "Plan" }
    begin; plan.read($stdin.read); rescue Problem => e; abort e.message; end`;
  const { code, stderr } = await runCommand("ruby", ["-r", reader, "-e", script], { input: plan });
  expect(stderr, reader).to.equal("");
  expect(code).to.equal(0);
}
