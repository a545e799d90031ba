import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect } from "chai";
import { packageRoot } from "../../../../components/util";
import { skipWithout } from "../../../support/skip";

describe("the number by which the next `up` begins another Job", () => {
  skipWithout("bash", "sed", "jq");
  const role = join(packageRoot(), "docker/library/roles/hypervisors");
  const numbered = (digest: string, host: object): unknown => {
    const script = `eval "$(sed -n '/^numbered()/,/^}/p' "$0")"; numbered "$1"`;
    const env = { ...process.env, OPENNEBULA_SETTINGS_DIGEST: digest };
    const args = ["-c", script, role, JSON.stringify([{}, host])];
    const told = spawnSync("bash", args, { env, encoding: "utf8" });
    return (JSON.parse(told.stdout) as [{ attempt?: number }])[0].attempt;
  };

  for (const [digest, host, attempt] of [
    ["0a1b", {}, undefined],
    ["0a1b", { waiting: true }, 1],
    ["0a1b-1", { missed: true }, 2],
    ["0a1b-2", { waiting: false, missed: false }, 2],
  ] as const) {
    it(`is ${attempt ?? "none"} after ${digest} with a host that is ${JSON.stringify(host)}`, () => {
      expect(numbered(digest, host)).to.equal(attempt);
    });
  }
});
