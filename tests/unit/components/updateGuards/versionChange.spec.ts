import { checkVersionChange } from "../../../../components/updateGuards/versionChange";
import { itSays } from "../../../support/updateSteps";

/** Steps that are written like "7.4.0-7.4.1". */
const between = (steps: string) =>
  steps.split(" ").map((step) => {
    const [before, after] = step.split("-").map((version) => ({ version }));
    return [before, after] as const;
  });

itSays("another version", checkVersionChange, {
  'version: "7.2" is older than the "7.4.0" of the last deployment, and a database never goes back; give "7.4.0" or a newer one, or go back to a backup of 7.2, with `restore` and its `force: true`.':
    between("7.4.0-7.2"),
  "is older than": between("7.4.0-7.2.0 7.4.1-7.4.0 7.10.0-7.4.0 7.4-7.2 7.4-7.2.9 8.0-7.8"),
  'version: "9.2" skips 8, and OpenNebula upgrades a database only to the next major version; go from "7.4" to the last 8.x first.':
    between("7.4-9.2"),
  "skips 8": between("7.4.0-9.0.0 7.4.0-10.0"),
  "": between(
    "7.4.0-7.4.0 7.2-7.4 7.4-7.4.0 7.4.3-7.4 7.2.0-7.4.0 7.0.0-7.4.0 7.4.0-7.4.1 7.4.0-7.10.0 7.2-7.4.0 7.2.1-7.4 " +
      "7.4.0-8.0.0 7.2-8.2",
  ),
});

const last = (more: object) => ({ version: "7.4.0", ...more });
const next = (more: object) => ({ version: "7.2.0", ...more });
const restore = { snapshot: "0a1b2c3d", force: true };
const external = { database: { host: "db" } };
const sized = (size: string) => ({ database: { bundled: { size } } });
const same = { storage: { size: "20Gi" }, ...external, namespace: "one" };

itSays("a version that goes back", checkVersionChange, {
  "is older than": [
    [last({ restore }), next({ restore })],
    [last({}), next({ restore: { ...restore, force: false } })],
    [last(same), next(same)],
    [last({}), next({ database: { bundled: {}, migrateFrom: "sqlite" } })],
    [last(sized("10Gi")), next(sized("20Gi"))],
  ],
  // Another database comes with a backup, a volume, a server or a namespace, and a deployment that failed has none.
  "": [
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
