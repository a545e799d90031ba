import { expect } from "chai";
import { buildDrillArgs } from "../../../../../cli/commands/drill/args";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { expectError } from "../../../../support/mocha/errors";

const repository = { s3: { bucket: "copies", accessKeyId: "reader" } };
const secondSite = {
  version: "7.4.0",
  hypervisors: [{ name: "dr1" }],
  restore: { repository, password: "secret" },
};

const build = (args: JsonObject) => buildDrillArgs({ ...secondSite, ...args }, "standby/one");

describe("buildDrillArgs", () => {
  it("omits the inputs that write to repositories, fence hosts or claim public names", () => {
    const omitted = ["vmBackup", "recovery", "federation", "ingress", "tls", "replicas"];
    const args = build({
      ...Object.fromEntries(omitted.map((key) => [key, {}])),
      hypervisors: [{ name: "dr1", powerControl: { address: "bmc1" } }],
    });
    expect(args).to.not.have.any.keys(omitted);
    expect(args).to.deep.include({ version: "7.4.0", hypervisors: [{ name: "dr1" }] });
    expect(args.backup).to.deep.equal({ enabled: false });
    expect(args).to.have.nested.property("services.hem.enabled", false);
  });

  it("keeps the package login that the image and the hosts need", () => {
    const packageLogin = { username: "customer", password: "token" };
    expect(build({ packageLogin })).to.deep.include({ packageLogin });
  });

  it("uses neither the volumes nor the database server of a failover", () => {
    const args = build({
      storage: { size: "9Gi", retain: true, datastores: { size: "1Ti", existingClaim: "images" } },
      database: { external: { host: "db.example.net" } },
    });
    expect(args).to.deep.include({
      storage: { size: "9Gi", datastores: { size: "1Ti" }, retain: false },
      database: { bundled: {} },
    });
  });

  it("keeps the defaults of `restore.host` and `restore.password`, which depend on omitted inputs", () => {
    expect(build({ restore: { repository }, backup: { password: "shared" } })).to.deep.include({
      restore: { host: "standby/one", password: "shared", repository },
    });
  });

  for (const [what, args] of Object.entries<JsonObject>({
    "has no hosts": { hypervisors: [] },
    "restores nothing": { restore: {} },
    "restores from a volume": { restore: { repository: { volume: { existingClaim: "backup" } } } },
    "reads the bucket through a ServiceAccount": {
      restore: { repository: { s3: { bucket: "copies", existingServiceAccount: "reader" } } },
    },
  })) {
    it(`rejects a stack that ${what}`, () => {
      expectError(() => build(args), "NotASecondSite");
    });
  }
});
