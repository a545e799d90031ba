import { expect } from "chai";
import { isMoved } from "../../../../components/database/migration";

describe("isMigrationComplete", () => {
  const migrating = { template: { spec: { env: [{ name: "OPENNEBULA_DB_MIGRATE_FROM" }] } } };
  const ready = { readyReplicas: 1, currentRevision: "a", updateRevision: "a" };

  it("returns true once the pod that runs the migration is ready", () => {
    expect(isMoved(migrating, ready)).to.equal(true);
  });

  it("returns false if no migration is requested or the updated pod is not ready", () => {
    expect(isMoved({ template: {} }, ready)).to.equal(false);
    expect(isMoved(migrating, { ...ready, readyReplicas: undefined })).to.equal(false);
    expect(isMoved(migrating, { ...ready, updateRevision: "b" })).to.equal(false);
    expect(isMoved(undefined, undefined)).to.equal(false);
  });
});
