import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../../components/args";
import { createFederation } from "../../../../components/federation";
import { resolveSettings } from "../../../../components/resolve";
import { minimal } from "../../../support/scenarios";
import { valueOf } from "../../../support/settle";

const database = { host: "db.example.net", existingSecret: "login" };

describe("A master and a zone in one program", () => {
  let number = 0;

  /** The master's address as the zone gets it, or why the preview ends. */
  async function joined(master: Partial<OpenNebulaArgs>, zone: Partial<OpenNebulaArgs>) {
    const part = (name: string, args: Partial<OpenNebulaArgs>, address: string) =>
      createFederation(resolveSettings(name, { ...minimal, ...args }), {
        endpoints: pulumi.output({ xmlrpc: `http://${address}:2633/RPC2`, ssh: "" }),
      });
    number += 1;
    const address = `192.0.2.${number}`;
    part("berlin", { ...master, federation: { mode: "master" } }, address);
    const { oned } = part(
      "paris",
      {
        ...zone,
        federation: { mode: "slave", master: pulumi.output(`http://${address}:2633/RPC2`) },
        credentials: { oneadminPassword: "the-masters-password" },
      },
      "192.0.2.99",
    );
    const env = await valueOf(oned?.env ?? []).catch(String);
    return typeof env === "string"
      ? env
      : env.find(({ name }) => name === "OPENNEBULA_MASTER_ONED")?.value;
  }

  it("need one kind of database", async () => {
    expect(await joined({}, {})).to.equal("http://192.0.2.1:2633/RPC2");
    expect(await joined({ database }, { database })).to.equal("http://192.0.2.2:2633/RPC2");
    const refused = "federation.master: has a database server, and this zone SQLite; declare `data";
    expect(await joined({ database }, {})).to.contain(refused);
    expect(await joined({}, { database })).to.contain(
      "has SQLite, and this zone a database server",
    );
  });
});
