import { expect } from "chai";
import {
  checkHostPackages,
  checkVersionChange,
} from "../../../../../components/updateGuards/inputChanges/version";
import { describeGuard } from "../describeGuard";

/** Parses space-separated version changes, such as "7.4.0-7.4.1". */
const parseChanges = (steps: string) =>
  steps.split(" ").map((step) => {
    const [before, after] = step.split("-").map((version) => ({ version }));
    return [before, after] as const;
  });

describeGuard("the version guard", checkVersionChange, {
  rejects: [
    {
      code: "VersionDowngrade",
      facts: ['version: "7.2"', '"7.4.0"', "`restore`", "`force: true`"],
      updates: parseChanges("7.4.0-7.2"),
    },
    {
      code: "VersionDowngrade",
      facts: ["version: "],
      updates: parseChanges("7.4.0-7.2.0 7.4.1-7.4.0 7.10.0-7.4.0 7.4-7.2 7.4-7.2.9 8.0-7.8"),
    },
    {
      code: "MajorVersionSkipped",
      facts: ['version: "9.2"', '"7.4"', "8.x"],
      updates: parseChanges("7.4-9.2"),
    },
    {
      code: "MajorVersionSkipped",
      facts: ["major version 8"],
      updates: parseChanges("7.4.0-9.0.0 7.4.0-10.0"),
    },
  ],
  accepts: parseChanges(
    "7.4.0-7.4.0 7.2-7.4 7.4-7.4.0 7.4.3-7.4 7.2.0-7.4.0 7.0.0-7.4.0 7.4.0-7.4.1 7.4.0-7.10.0 7.2-7.4.0 7.2.1-7.4 " +
      "7.4.0-8.0.0 7.2-8.2",
  ),
});

const last = (overrides: object) => ({ version: "7.4.0", ...overrides });
const next = (overrides: object) => ({ version: "7.2.0", ...overrides });
const restore = { snapshot: "0a1b2c3d", force: true };
const external = { database: { host: "db" } };
const sized = (size: string) => ({ database: { bundled: { size } } });
const same = { storage: { size: "20Gi" }, ...external, namespace: "one" };

describeGuard("the version guard for a downgrade with other changes", checkVersionChange, {
  rejects: [
    {
      code: "VersionDowngrade",
      facts: ["version: "],
      updates: [
        [last({ restore }), next({ restore })],
        [last({}), next({ restore: { ...restore, force: false } })],
        [last(same), next(same)],
        [last({}), next({ database: { bundled: {}, migrateFrom: "sqlite" } })],
        [last(sized("10Gi")), next(sized("20Gi"))],
      ],
    },
  ],
  // A backup, volume, server or namespace brings another database, and a failed deployment may have none.
  accepts: [
    [last({}), next({ restore })],
    [last({ restore: { ...restore, snapshot: "latest" } }), next({ restore })],
    [last({}), next({ storage: { existingClaim: "empty" } })],
    [last({}), next(external)],
    [last(external), next({ database: { host: "db", port: 3307 } })],
    [last({}), next({ namespace: "two" })],
    [last({}), next({}), {}],
    [{}, next({})],
    [last({}), {}],
  ],
});

describe("the warning about the hosts' packages", () => {
  const hypervisors = [{ name: "kvm1" }, { name: "kvm2" }];
  const warn = (from: string, newInputs: object) =>
    checkHostPackages({ oldInputs: { version: from }, newInputs });

  it("names the hosts, and who upgrades them", () => {
    const upgrade = { version: "7.5.80", hypervisors };
    expect(warn("7.4.0", upgrade)).to.contain("as root on kvm1, kvm2 and any other host");
    expect(warn("7.4.0", { ...upgrade, enrolment: { login: {} } })).to.contain(
      "upgrades kvm1, kvm2",
    );
    expect(warn("7.2", { version: "7.6" })).to.contain("as root on each host");
  });

  it("appears only for the upgrade that moves the drivers", () => {
    expect([
      warn("7.2.0", { version: "7.4.0" }),
      warn("7.6.0", { version: "7.6.1" }),
    ]).to.deep.equal([undefined, undefined]);
  });
});
