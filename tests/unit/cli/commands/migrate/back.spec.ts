import { expect } from "chai";
import { checkServer } from "../../../../../cli/commands/migrate/back";
import { parseState } from "../../../../../cli/commands/migrate/inventory";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { expectError } from "../../../../support/mocha/errors";

const statefulSet = { metadata: { labels: { "app.kubernetes.io/version": "7.4.0" } } };
const server = { place: "the server", run: () => Promise.resolve(0) };

const buildCheck = (report: JsonObject) => (): void => {
  const state = parseState({ version: "7.4.1", backend: "sqlite", ...report });
  checkServer({ server, ...state }, statefulSet, [undefined, "ours"]);
};

describe("the server that `migrate back` overwrites", () => {
  for (const [title, report] of Object.entries<JsonObject>({
    "a new installation": { isEmpty: true, isRunning: true },
    "the fenced source": { fence: "ours" },
    "one whose load was interrupted": { startedLoads: ["other", "ours"] },
    "one that already runs with the data": { loaded: "ours", isRunning: true },
  })) {
    it(`may be ${title}`, () => {
      expect(buildCheck(report)).not.to.throw();
    });
  }

  for (const [title, report] of Object.entries<JsonObject>({
    "a running cloud": { isRunning: true },
    "a stopped cloud": { isRunning: false },
    "another migration's source": { fence: "other", startedLoads: ["ours"] },
    "another rollback's destination": { loaded: "other", startedLoads: ["other"] },
    "one that was started after an interrupted load": { startedLoads: ["ours"], isRunning: true },
  })) {
    it(`must not be ${title}`, () => {
      expectError(buildCheck(report), "ServerInUse");
    });
  }

  it("must have the same series and kind of database", () => {
    expectError(buildCheck({ isEmpty: true, version: "7.2.0" }), "VersionMismatch");
    expectError(buildCheck({ isEmpty: true, backend: "mysql" }), "VersionMismatch");
  });
});
