import { expect } from "chai";
import { declaration } from "../../../../../cli/commands/vmBackup/actions";
import { requestIn } from "../../../../../cli/commands/vmBackup/options";
import { readLine } from "../../../../../cli/lib/pulumi/stackOptions";

const read = (line: string) => requestIn(readLine(declaration, line.split(" "), {}));

describe("the command line of npm run vm-backup", () => {
  it("has an action and words for the front-end, wherever options stand", () => {
    for (const line of [
      "restore web1 2026-01-31 --in-place --disk 1 --stack live",
      "--stack live restore --in-place --disk=1 web1 2026-01-31",
    ]) {
      const { action, words } = read(line);
      expect(action).to.equal("restore");
      expect(words).to.have.members(["web1", "2026-01-31", "--in-place", "--disk=1"]);
    }
    expect(read("export web1 --out here")).to.deep.equal({ action: "export", words: ["web1"] });
  });

  it("refuses what an action doesn't know", () => {
    expect(() => read("list --disk 1")).to.throw("--disk is for restore.");
    expect(() => read("export web1 --in-place")).to.throw("--in-place is for restore.");
    expect(() => read("erase web1")).to.throw('"erase" isn\'t one of list, restore, file, export');
  });
});
