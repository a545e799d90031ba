import { expect } from "chai";
import * as v from "valibot";
import { objectChangeShape, formatObjectChanges } from "../../../../../cli/commands/undo/changes";
import { parseUndoRequest } from "../../../../../cli/commands/undo/command";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { expectError } from "../../../../support/mocha/errors";

const now = new Date(2026, 11, 23, 15, 0);
const toEpochSeconds = (hour: number, day = 23): number =>
  new Date(2026, 11, day, hour).getTime() / 1000;

describe("undo", () => {
  it("lists deleted objects first, with the user and the time", () => {
    const changes: JsonObject[] = [
      { state: "new", kind: "user", id: 4, name: "carol" },
      {
        state: "changed",
        kind: "template",
        id: 2,
        name: "other",
        differences: ["a was 1, is 2", "b"],
      },
      {
        state: "gone",
        kind: "user",
        id: 2,
        name: "al\nice",
        by: "oneadmin",
        until: toEpochSeconds(14),
      },
      { state: "gone", kind: "template", id: 5, name: "web", until: toEpochSeconds(14, 22) },
    ];
    expect(
      formatObjectChanges(v.parse(v.array(objectChangeShape), changes), now).split("\n"),
    ).to.deep.equal([
      "gone      user 2 al ice                    by oneadmin, 14:00",
      "gone      template 5 web                   2026-12-22 14:00",
      "changed   template 2 other                 a was 1, is 2, and 1 more",
      "new       user 4 carol                     will be kept",
      "",
    ]);
  });

  it("parses a kind and a name with spaces", () => {
    expect(parseUndoRequest({ positionals: ["template", "my", "web"] }, now)).to.deep.equal({
      object: { kind: "template", name: "my web" },
      since: undefined,
    });
    expect(parseUndoRequest({ positionals: ["all"] }, now).object).to.deep.equal({
      kind: "all",
      name: "",
    });
    expectError(() => parseUndoRequest({ positionals: ["user"] }, now), "MissingName");
  });

  it("parses --since, and interprets a time later than now as yesterday", () => {
    const parseSince = (since: string): number | undefined =>
      parseUndoRequest({ positionals: [], since }, now).since;
    expect(parseSince("14:00")).to.equal(toEpochSeconds(14));
    expect(parseSince("16:00")).to.equal(toEpochSeconds(16, 22));
    expect(parseSince("2026-12-20")).to.equal(toEpochSeconds(0, 20));
    expect(parseSince("2026-12-20 13:00")).to.equal(toEpochSeconds(13, 20));
    for (const invalid of ["", "25:00", "noon"]) {
      expectError(() => parseSince(invalid), "InvalidTime");
    }
    expectError(() => parseSince("2027-01-01"), "TimeInFuture");
  });
});
