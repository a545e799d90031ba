import { expect } from "chai";
import { compileCommit, releaseWithoutDrain } from "../../../support/image/release";
import { buildImageOfCommit } from "../../../support/image/testImage";
import { Cleanup } from "../../../support/mocha/cleanup";
import { projectRoot } from "../../../support/projectFiles";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { Migration } from "./migration";
import { SourceServer } from "./sourceServer";

describe("A cutover of an earlier release, killed while both front-ends are down", function () {
  this.timeout(900_000);
  const remains = new Cleanup();
  let source: SourceServer;

  /** Leaves the source fenced and the release's pod waiting, and updates only the package. */
  async function interruptCutover(name: string): Promise<Migration> {
    const migration = await Migration.create(remains, name);
    const { reference } = await buildImageOfCommit(releaseWithoutDrain);
    migration.project.setInput("image", { reference });
    migration.project.installSources(await compileCommit(releaseWithoutDrain));
    await migration.succeed("inspect", source.location);
    const { code, output } = await migration.migrate(["cutover", "--yes"], "Copying the database");
    expect(code, output).to.equal(null);
    expect(await source.succeeds("pgrep -x oned")).to.equal(false);
    migration.project.installSources(projectRoot);
    return migration;
  }

  before(async function () {
    await requireRealHosts(this);
  });

  beforeEach(async () => {
    source = await SourceServer.boot(remains);
    await source.start();
    await source.run("onegroup create before-the-cutover");
  });

  afterEach(() => remains.run());

  it("is rolled back", async () => {
    const migration = await interruptCutover("migration-undone");
    await migration.succeed("back", "--yes");
    expect(await source.run("onegroup list -x")).to.contain("before-the-cutover");
  });

  it("is finished, and goes back with the changes", async () => {
    const migration = await interruptCutover("migration-resumed");
    expect(await migration.succeed("cutover", "--yes")).to.contain("Verified");
    await migration.run("onegroup create after-the-cutover");
    await migration.succeed("back", "--yes");
    expect(await source.run("onegroup list -x"))
      .to.contain("before-the-cutover")
      .and.to.contain("after-the-cutover");
  });
});
