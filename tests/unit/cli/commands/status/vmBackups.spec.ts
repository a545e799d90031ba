import { expect } from "chai";
import { vmBackupLines, vmBackupsOf } from "../../../../../cli/commands/status/vmBackups";
import type { JsonObject } from "../../../../../cli/lib/util/json";

const now = 1_700_000_000;
const web = { id: 1, name: "web", state: "active", backup: now - 7200, failed: false };

/** What the status says an hour after `now`, from what the role vm-backup says. */
const lines = (machines: JsonObject[], trial?: JsonObject): (string | undefined)[] =>
  vmBackupLines(vmBackupsOf({ machines, trial: trial ?? null }), now * 1000).filter(Boolean);

describe("status, backups of virtual machines", () => {
  it("are in one line where each machine has one", () => {
    expect(lines([web])).to.deep.equal(["1 of 1 have one, the oldest made 2 h ago"]);
  });

  it("name machines without one, whose last failed, and that are left out", () => {
    const fresh = { id: 2, name: "db", failed: false };
    const failed = { ...web, id: 3, name: "app", failed: true };
    const other = { id: 4, name: "tmp", failed: false, left_out: "by its template" };
    expect(lines([web, fresh, failed, other])).to.deep.equal([
      "2 of 3 have one, the oldest made 2 h ago",
      "db (2): none yet",
      "app (3): last 2 h ago, the last one failed",
      "tmp (4) is left out: by its template",
    ]);
  });

  it("end with the last trial", () => {
    const time = now - 3600;
    expect(lines([web], { time, machine: 1 }).at(-1)).to.equal(
      "virtual machine 1 was restored on trial 1 h ago, and answered",
    );
    expect(lines([web], { time, error: "a hole" }).at(-1)).to.equal(
      "the trial 1 h ago failed: a hole",
    );
  });

  it("are shortened where many machines have none", () => {
    const many = Array.from({ length: 25 }, (_, id) => ({ id, name: `vm${id}`, failed: false }));
    const said = lines(many);
    expect(said).to.have.length(22);
    expect(said.at(-1)).to.equal("and 5 more");
  });

  it("are unknown where the front-end doesn't say", () => {
    const status = { machines: [], trial: undefined, unknown: "the pod isn't ready" };
    expect(vmBackupLines(status, now)).to.deep.equal(["unknown: the pod isn't ready"]);
  });
});
