import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { recommendedVersion, supportedVersions as all } from "../../components/util";
import { projectRoot } from "../support/projectFiles";

const released = all.slice(all.indexOf(recommendedVersion));
const [newest, previous] = released;

/** Files that can't import `supportedVersions`: the text before the versions, and the versions that must follow it. */
const lists = [
  [".github/workflows/release.yml", "OPENNEBULA_VERSIONS:", released],
  [".github/workflows/real.yml", "OPENNEBULA_TEST_VERSION:", [newest]],
  [".github/workflows/long.yml", "OPENNEBULA_TEST_VERSION:", [newest]],
  [".github/workflows/long.yml", "OPENNEBULA_TEST_FORMER_VERSION:", [previous]],
  ["docs/getting-started/requirements.md", "| OpenNebula ", all],
  ["contributing/releasing.md", "images of OpenNebula", released],
  ["README.md", " version:", [newest]],
  ["examples/template/index.ts", " version:", [newest]],
] as const;

describe("The supported OpenNebula versions", () => {
  for (const [file, label, versions] of lists) {
    it(`follow "${label}" in ${file}`, () => {
      const [, rest = ""] = readFileSync(join(projectRoot, file), "utf8").split(label);
      expect(rest.split("\n")[0]?.match(/\d+\.\d+/g)).to.include.members([...versions]);
    });
  }
});
