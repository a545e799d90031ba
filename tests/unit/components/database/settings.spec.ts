import { expect } from "chai";
import { problemsOf } from "../../../support/refusals";
import { itJudges } from "../../../support/ruleTable";

const external = { host: "db.example.net", existingSecret: "db-login" };

describe("database", () => {
  it("that is external needs a host and a Secret", () => {
    const [host, secret, ...others] = problemsOf({ database: {} });
    expect(host).to.match(/^database.host: is missing, .*`host: db/);
    expect(secret).to.match(
      /^database.existingSecret: is missing, .*`existingSecret: one-database`/,
    );
    expect(others).to.deep.equal([]);
  });
});

itJudges("external database", (more) => ({ database: { ...external, ...more } }), {
  allowed: [{ migrateFrom: "sqlite" }, { port: 3307, name: "one_2" }],
  refused: [
    [{ migrateFrom: "postgres" }, 'migrateFrom: "postgres" is nothing that a database can be'],
    [{ host: "tcp://db" }, 'database.host: "tcp://db" is more than an address; write "db".'],
    [{ port: 0 }, "database.port: 0 is not a port number; give"],
    [{ name: "one-2" }, 'database.name: "one-2" is not a database name OpenNebula can carry; use'],
    [{ existingSecret: "A" }, 'database.existingSecret: "A" is not the name of a Kubernetes obj'],
  ],
});

itJudges("database of the front-end's own", (more) => ({ database: { bundled: {}, ...more } }), {
  allowed: [{ migrateFrom: "sqlite" }],
  refused: [
    ...[{ host: "db" }, { port: 3306 }, { name: "one" }, { existingSecret: "s" }].map(
      (more) =>
        [more, `${Object.keys(more).join()}: is of an external server, and database.bund`] as const,
    ),
    [
      { bundled: { reference: "https://mariadb" } },
      'bundled.reference: "https://mariadb" begins with a scheme',
    ],
    [
      { bundled: { size: "10GB" } },
      'database.bundled.size: "10GB" is not written as Kubernetes writes a size; write "10G".',
    ],
    [{ bundled: { storageClass: "A" } }, 'bundled.storageClass: "A" is not the name of a Kuber'],
    [{ bundled: { resources: { requests: { cpu: "x" } } } }, 'resources.requests.cpu: "x" is not'],
  ],
});
