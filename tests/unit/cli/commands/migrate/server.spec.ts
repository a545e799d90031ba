import { expect } from "chai";
import type { Program } from "../../../../../cli/commands/migrate/program";
import { readZone } from "../../../../../cli/commands/migrate/server";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { expectRejection } from "../../../../support/mocha/errors";

const toMember = (member: number) => ({ member, identity: String(member), cloud: "cloud" });
const members = { a: toMember(0), b: toMember(1), c: toMember(2) };

/** Returns the names by which the servers are reached, and the number of those that don't respond. */
async function read(
  reports: Readonly<Record<string, JsonObject | undefined>>,
  addresses = ["a", "b", "c"],
) {
  const openPeer = (place: string): Program => ({
    place,
    run: (_, { stdout }) => {
      stdout.write(JSON.stringify({ version: "7.4.0", ...reports[place] }));
      return Promise.resolve(reports[place] === undefined ? 255 : 0);
    },
  });
  const source = { server: openPeer("alias"), openPeer, scale: () => Promise.resolve() };
  const { servers, errors } = await readZone(source, addresses);
  return [servers.map(({ place }) => place).join(" "), errors.length];
}

describe("the servers of a migration's source", () => {
  it("are only the named server if it runs without Raft, whatever its zone lists", async () => {
    expect(await read({ ...members, alias: toMember(-1) })).to.deep.equal(["alias", 0]);
    expect(await read({ ...members, alias: members.a }, ["a"])).to.deep.equal(["alias", 0]);
  });

  it("keep the user's name if the zone's address doesn't respond", async () => {
    expect(await read({ ...members, a: undefined, alias: members.a })).to.deep.equal([
      "alias b c",
      0,
    ]);
  });

  it("don't depend on a floating IP", async () => {
    expect(await read({ ...members, alias: members.b })).to.deep.equal(["a b c", 0]);
    expect(await read({ ...members, a: undefined })).to.deep.equal(["b c", 1]);
  });

  it("never include the original of a cloned server, or another cloud", async () => {
    await expectRejection(
      read({ ...members, alias: { ...members.a, identity: "clone" } }),
      "MigrationBlocked",
    );
    await expectRejection(
      read({ ...members, alias: members.a, c: { cloud: "other" } }),
      "MigrationBlocked",
    );
  });
});
