import { expect } from "chai";
import { parseState } from "../../../../../cli/commands/migrate/inventory";
import { checkCompatibility, checkOwnership } from "../../../../../cli/commands/migrate/server";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { expectError, expectRejection } from "../../../../support/mocha/errors";

const statefulSet = { metadata: { labels: { "app.kubernetes.io/version": "7.4.0" } } };
const fences = { migration: "cutover", hold: "back" };

function buildServer(report: JsonObject) {
  const actions: string[] = [];
  const run = (args: readonly string[]) => {
    actions.push(...args);
    return Promise.resolve(0);
  };
  const state = parseState({ version: "7.4.1", backend: "sqlite", ...report });
  return { ...state, server: { place: "the server", run }, actions };
}

describe("the server that `migrate back` overwrites", () => {
  for (const [title, report] of Object.entries<JsonObject>({
    "a new installation": { isEmpty: true, isRunning: true },
    "a new installation that the rollback has stopped": { isEmpty: true, fence: "back" },
    "the fenced source": { fence: "cutover" },
    "one whose load was interrupted": { startedLoads: ["other", "back"] },
    "one whose load wasn't recorded": { startedLoads: ["back"], fence: "back" },
    "one that already runs with the data": { loaded: "back", isRunning: true },
  })) {
    it(`may be ${title}`, async () => {
      const server = buildServer(report);
      await checkOwnership([server], fences);
      expect(server.actions).to.deep.equal([]);
    });
  }

  for (const [title, report] of Object.entries<JsonObject>({
    "a running cloud": { isRunning: true },
    "a stopped cloud": { isRunning: false },
    "another migration's source": { fence: "other", startedLoads: ["back"] },
    "another rollback's destination": { loaded: "other", startedLoads: ["other"] },
    "one that was started after an interrupted load": { startedLoads: ["back"], isRunning: true },
  })) {
    it(`must not be ${title}`, async () => {
      const server = buildServer(report);
      await expectRejection(checkOwnership([server], fences), "ServerInUse");
      const unfenced = { migration: undefined, hold: undefined };
      await expectRejection(checkOwnership([server], unfenced), "ServerInUse");
      expect(server.actions).to.deep.equal([]);
    });
  }

  it("is started again if it was used before the rollback stopped it", async () => {
    const server = buildServer({ fence: "back" });
    await expectRejection(checkOwnership([server], fences), "ServerInUse");
    expect(server.actions).to.deep.equal(["start"]);
  });

  const check = (report: JsonObject, hold?: string) => (): void => {
    checkCompatibility(buildServer(report), statefulSet, hold);
  };

  it("must have the same series and kind of database", () => {
    expect(check({})).not.to.throw();
    expectError(check({ version: "7.2.0" }), "VersionMismatch");
    expectError(check({ backend: "mysql" }), "VersionMismatch");
  });

  it("may be upgraded once it has the data of this rollback", () => {
    expect(check({ version: "7.6.0", loaded: "back" }, "back")).not.to.throw();
    expectError(check({ version: "7.6.0", loaded: "other" }, "back"), "VersionMismatch");
  });

  it("is rejected with the state of the front-end", () => {
    expect(check({ version: "7.2.0" })).to.throw("Nothing was stopped");
    expect(check({ version: "7.2.0" }, "back")).to.throw("stays stopped");
  });
});
