import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../../components/args";
import { createFederation } from "../../../../components/federation";
import { resolveSettings } from "../../../../components/resolve";
import { expectRejection } from "../../../support/mocha/errors";
import { resolveOutput } from "../../../support/pulumi/sdkInternals";
import { minimal } from "../../../support/scenarios";

const database = { host: "db.example.net", existingSecret: "login" };

describe("a federation whose master and slave are in one program", () => {
  let masterCount = 0;

  /** Creates both zones, and returns the master URL that the slave's pod receives. */
  async function join(master: Partial<OpenNebulaArgs>, zone: Partial<OpenNebulaArgs>) {
    const createZone = (name: string, args: Partial<OpenNebulaArgs>, address: string) =>
      createFederation(resolveSettings(name, { ...minimal, ...args }), {
        endpoints: pulumi.output({ xmlrpc: `http://${address}:2633/RPC2`, ssh: "" }),
      });
    masterCount += 1;
    const address = `192.0.2.${masterCount}`;
    createZone("berlin", { ...master, federation: { mode: "master" } }, address);
    const { oned } = createZone(
      "paris",
      {
        ...zone,
        federation: { mode: "slave", master: pulumi.output(`http://${address}:2633/RPC2`) },
        credentials: { oneadminPassword: "the-masters-password" },
      },
      "192.0.2.99",
    );
    const env = await resolveOutput(oned?.env ?? []);
    return env.find(({ name }) => name === "OPENNEBULA_MASTER_ONED")?.value;
  }

  it("accepts zones with the same database backend", async () => {
    expect(await join({}, {})).to.equal("http://192.0.2.1:2633/RPC2");
    expect(await join({ database }, { database })).to.equal("http://192.0.2.2:2633/RPC2");
  });

  it("rejects zones with different database backends", async () => {
    for (const [master, slave, backends] of [
      [{ database }, {}, /a database server.*SQLite/],
      [{}, { database }, /SQLite.*a database server/],
    ] as const) {
      const error = await expectRejection(join(master, slave), "FederationDatabaseMismatch");
      expect(error.message).to.contain("federation.master").and.match(backends);
    }
  });
});
