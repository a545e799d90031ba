import { expect } from "chai";
import { changesIn, listText } from "../../../../../cli/commands/undo/changes";
import { requestIn } from "../../../../../cli/commands/undo/options";
import type { JsonObject } from "../../../../../cli/lib/util/json";

const now = new Date(2026, 11, 23, 15, 0);
const secondsAt = (hour: number, day = 23): number =>
  new Date(2026, 11, day, hour).getTime() / 1000;

describe("undo", () => {
  it("shows what is gone first, with who did it and when", () => {
    const changes: JsonObject[] = [
      { state: "new", kind: "user", id: 4, name: "carol" },
      {
        state: "changed",
        kind: "template",
        id: 2,
        name: "other",
        differences: ["a was 1, is 2", "b"],
      },
      { state: "gone", kind: "user", id: 2, name: "al\nice", by: "oneadmin", until: secondsAt(14) },
      { state: "gone", kind: "template", id: 5, name: "web", until: secondsAt(14, 22) },
    ];
    expect(listText(changesIn({ changes }, "changes"), now).split("\n")).to.deep.equal([
      "gone      user 2 al ice                    by oneadmin, 14:00",
      "gone      template 5 web                   2026-12-22 14:00",
      "changed   template 2 other                 a was 1, is 2, and 1 more",
      "new       user 4 carol                     stays",
      "",
    ]);
  });

  it("reads a kind and a name with blanks", () => {
    expect(requestIn({ words: ["template", "my", "web"] }, now)).to.deep.equal({
      object: { kind: "template", name: "my web" },
      since: undefined,
    });
    expect(requestIn({ words: ["all"] }, now).object).to.deep.equal({ kind: "all", name: "" });
    expect(() => requestIn({ words: ["user"] }, now)).to.throw("undo user alice");
  });

  it("takes a time of day that is still to come for yesterday's", () => {
    const sinceOf = (since: string): number | undefined =>
      requestIn({ words: [], since }, now).since;
    expect(sinceOf("14:00")).to.equal(secondsAt(14));
    expect(sinceOf("16:00")).to.equal(secondsAt(16, 22));
    expect(sinceOf("2026-12-20")).to.equal(secondsAt(0, 20));
    expect(sinceOf("2026-12-20 13:00")).to.equal(secondsAt(13, 20));
    for (const wrong of ["", "25:00", "noon", "2027-01-01"]) {
      expect(() => sinceOf(wrong), wrong).to.throw("--since");
    }
  });
});
