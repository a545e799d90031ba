import { expect } from "chai";
import { checkHandover, type Handover } from "../../../../../cli/commands/migrate/ownership";
import { parseState } from "../../../../../cli/commands/migrate/server";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { expectError } from "../../../../support/mocha/errors";

const [migration, hold] = ["migration-1", "back-1"];
const volume = {
  cloud: "cloud",
  datastores: [],
  mounted: [],
  isHandedBack: true,
  isUnused: false,
  receiver: undefined,
};

function check(report: JsonObject, changes: Partial<Handover> = {}): boolean {
  const state = parseState({ version: "7.4.1", backend: "sqlite", ...report }, "the server");
  return checkHandover({
    servers: [{ ...state, place: "the server", run: () => Promise.resolve(0) }],
    statefulSet: { metadata: { labels: { "app.kubernetes.io/version": "7.4.0" } } },
    location: "server",
    discardsChanges: false,
    hasData: true,
    record: undefined,
    volume,
    migration,
    hold,
    ...changes,
  });
}

describe("the server that `migrate back` overwrites", () => {
  for (const [title, report] of Object.entries<JsonObject>({
    "a new installation": { isEmpty: true, isRunning: true },
    "a new installation that the rollback has stopped": { isEmpty: true, fence: hold },
    "the fenced source": { fence: migration },
    "one that an abandoned rollback has loaded in part": {
      fence: "other",
      load: "other",
      cloud: "cloud",
    },
    "one that has the data, and was upgraded since": {
      loaded: hold,
      isRunning: true,
      version: "7.6.0",
    },
  })) {
    it(`may be ${title}`, () => {
      expect(check(report)).to.equal(true);
    });
  }

  for (const [title, report] of Object.entries<JsonObject>({
    "a running cloud": { isRunning: true },
    "a stopped cloud": { isRunning: false },
    "the source of a later migration": { fence: "migration-2", loaded: hold },
    "another rollback's destination": { loaded: "other" },
  })) {
    it(`must not be ${title}`, () => {
      expectError(() => check(report), "ServerInUse");
      expectError(() => check(report, { migration: undefined, hold: undefined }), "ServerInUse");
    });
  }

  it("must have the same series and kind of database, unless the front-end never started", () => {
    const older = { fence: migration, version: "6.10.0" };
    expectError(() => check(older), "VersionMismatch");
    expectError(() => check({ fence: migration, backend: "mysql" }), "VersionMismatch");
    expect(check(older, { volume: { ...volume, isUnused: true } })).to.equal(false);
  });

  it("must be the same server if an earlier release has finished the rollback", () => {
    const record = {
      id: migration,
      state: "returned",
      source: "server",
      staging: "",
      servers: [],
      digest: "",
      version: "",
      accepted: [],
      claims: {},
    } as const;
    expectError(() => check({ isEmpty: true }, { record }), "AlreadyHandedBack");
    expectError(() => check({ fence: migration }, { record }), "AlreadyHandedBack");
    expect(check({ loaded: hold }, { record })).to.equal(true);
  });
});
