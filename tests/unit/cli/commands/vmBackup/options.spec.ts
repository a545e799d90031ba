import { expect } from "chai";
import { parseVmBackupRequest, vmBackupSpec } from "../../../../../cli/commands/vmBackup/options";
import { parseStackArguments } from "../../../../../cli/lib/pulumi/options";

const parse = (line: string) =>
  parseVmBackupRequest(parseStackArguments(vmBackupSpec, line.split(" ")));

describe("vm-backup arguments", () => {
  it("are split into an action and forwarded arguments, with options in any position", () => {
    for (const line of [
      "restore web1 2026-01-31 --in-place --disk 1 --stack live",
      "--stack live restore --in-place --disk=1 web1 2026-01-31",
    ]) {
      const { action, args } = parse(line);
      expect(action).to.equal("restore");
      expect(args).to.have.members(["web1", "2026-01-31", "--in-place", "--disk=1"]);
    }
    expect(parse("export web1 --out here")).to.deep.equal({ action: "export", args: ["web1"] });
  });

  it("are rejected for an unknown action, or an option of another action", () => {
    expect(() => parse("list --disk 1")).to.throw(/--disk .*restore/);
    expect(() => parse("export web1 --in-place")).to.throw(/--in-place .*restore/);
    expect(() => parse("erase web1")).to.throw(/Unknown command .erase.[^]*vm-backup --help/);
  });
});
