import { spawnSync } from "node:child_process";
import { hostname } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { locksIn, lockText } from "../../../../../../cli/lib/pulumi/state/lock";
import { Operation } from "../../../../../support/operation";

const { pid: ended } = spawnSync("true");
const time = "2026-12-23T21:23:00Z";

/** What Pulumi says of a lock. */
function refusal(host: string, pid: number): string {
  return `error: the stack is currently locked by 1 lock(s).\n  s3://states/.pulumi/locks/a.json: created by ann@${host} (pid ${String(pid)}) at ${time}`;
}

describe("a stack that is locked", () => {
  for (const [title, host, pid, words] of [
    ["by a command that was killed here", hostname(), ended, /was killed.* run `.*pulumi cancel`/],
    ["by one that may work elsewhere", "other", ended, /^Another.* on other,.* killed there, run/],
    // Its number is another program's now.
    ["by one whose number another has", hostname(), process.pid, /was killed/],
  ] as const) {
    it(`${title}: one sentence says so`, () => {
      expect(lockText(locksIn(refusal(host, pid))))
        .to.match(words)
        .and.contain("ann");
    });
  }

  it("is named before anything begins, unless another project's stack has the lock", async () => {
    const operation = new Operation();
    const url = `file://${operation.folder}`;
    operation.pulumi.backends[url] = operation.pulumi.backends["https://cloud"] = { dev: {} };
    const lock = JSON.stringify({ hostname: hostname(), pid: ended, username: "ann" });
    const up = () => operation.run("up --yes --stack dev", { PULUMI_BACKEND_URL: url });
    const locks = join(".pulumi", "locks", "organization");
    operation.write(join(locks, "other", "dev", "1.json"), lock);
    expect((await up()).said).to.not.contain("lock");
    operation.write(join(locks, "sample", "dev", "1.json"), lock);
    expect((await up()).said).to.contain("The last command on this stack was killed");
  });
});
