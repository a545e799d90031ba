import { readdirSync, readFileSync } from "node:fs";
import { expect } from "chai";
import { MigratedDirectory } from "../../../../../cli/commands/migrate/migratedDirectory";
import { useTempDir } from "../../../../support/util/tempDir";

describe("The directory of migrated files", () => {
  const project = useTempDir();
  const drivers = "migrated/live/remotes/tm";

  function inspect(text: string, ...names: readonly string[]): string[] {
    const directory = new MigratedDirectory(project.path, "org/project/live");
    const common = {
      input: "remotes",
      bytes: Buffer.from(text),
      executable: false,
      secret: false,
    } as const;
    const { remotes } = directory.writeFiles(
      names.map((name) => ({ ...common, path: `tm/${name}` })),
    );
    expect(remotes).to.deep.equal([{ path: "tm", directory: drivers }]);
    return directory.kept;
  }

  it("follows the source, except in the files that the user has added or edited", () => {
    inspect("old", "edited", "removed", "updated");
    for (const name of ["added", "edited"]) project.write(`${drivers}/${name}`, "own");
    expect(inspect("new", "edited", "updated")).to.deep.equal([
      `${drivers}/added`,
      `${drivers}/edited`,
    ]);
    const files = readdirSync(project.resolve(drivers)).map(
      (name) => `${name} ${readFileSync(project.resolve(drivers, name), "utf8")}`,
    );
    expect(files).to.have.members(["added own", "edited own", "updated new"]);
  });
});
