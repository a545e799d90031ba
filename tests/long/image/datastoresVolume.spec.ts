import { expect } from "chai";
import { listDatastoreFiles, createDatastoreFiles } from "../../image/support/datastoreFiles";
import { usePod } from "../../image/support/suiteHooks";

describe("dedicated datastores volume", () => {
  const pod = usePod({ each: true });

  it("is used by a new front-end", async () => {
    await pod.attachDatastores();
    const oned = await pod.boot();
    expect((await oned.run("touch", "/var/lib/one/datastores/new")).code).to.equal(0);
    expect((await pod.asRoot("ls /pod/datastores")).split("\n")).to.include("new");
    await oned.stop();
    await pod.complete("prepare");
  });

  it("receives an exact copy of the existing datastores, which stay on the data volume as a backup", async () => {
    await pod.complete("prepare");
    await pod.asRoot(createDatastoreFiles);
    const before = await pod.asRoot(`cd /pod/data/home/datastores && ${listDatastoreFiles}`);
    await pod.attachDatastores();
    const { code, stderr } = await pod.run("prepare");
    expect(code, stderr).to.equal(0);
    expect(stderr).to.match(
      /are now on the storage\.datastores volume\. Delete \S+backups\/datastores-/,
    );
    expect(await pod.asRoot(`cd /pod/datastores && ${listDatastoreFiles}`)).to.equal(before);
    expect(
      await pod.asRoot(`cd /pod/data/home/backups/datastores-* && ${listDatastoreFiles}`),
    ).to.equal(before);
    expect(await pod.asRoot("du -sk /pod/datastores/1/sparse | cut -f 1")).to.match(/^.{1,2}\n$/);
    expect((await pod.run("prepare")).stderr).not.to.contain("copying");
  });

  it("fails the start with a hint if it isn't writable", async () => {
    await pod.attachDatastores();
    await pod.asRoot("chmod 0755 /pod/datastores");
    const { code, stderr } = await pod.run("prepare");
    expect(code).to.equal(1);
    expect(stderr).to.contain(
      "isn't writable. Make user or group 9869 the owner of its root directory",
    );
  });
});
