import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The volume of a single datastore", () => {
  const scripts = ScriptSandbox.forSuite("rsync");

  /** Runs a script in which `start` does what a pod's start does. `common/100` is the directory that `volumes/100` covers. */
  async function run(script: string): Promise<string> {
    const { stdout, stderr } = await scripts.script(`
      export DATASTORE_VOLUMES=$PWD/volumes
      start() { bash -c '. $LIBRARY/load storage/datastore-volumes; attach_datastore_volumes "$PWD/common"; echo started' || true; }
      mkdir -p common/100 volumes/100
      ${script}`);
    return stdout + stderr;
  }

  it("is refused while it lacks a file of the covered directory, or has only a part of it", async () => {
    const prepare = "echo image >'common/100/a b'; touch common/100/.monitor";
    expect(await run(`${prepare}; start`)).to.match(
      /lacks 1 of the datastore's files, such as a b,/,
    );
    expect(await run(`${prepare}; echo im >'volumes/100/a b'; start`)).to.contain("lacks 1");
    expect(
      await run(`${prepare}; cp common/100/a* volumes/100; start; rm volumes/100/a*; start`),
    ).to.equal("started\nstarted\n");
  });

  it("can't be swapped for an empty one, except by a restore", async () => {
    const swap = "start >/dev/null; rm -r volumes/100; mkdir volumes/100";
    expect(await run(`${swap}; start`)).to.contain("isn't the one with its images");
    const restore = "(. $LIBRARY/load storage/datastore-volumes; replace_datastore_volumes common)";
    expect(await run(`${swap}; ${restore}; start`)).to.equal("started\n");
  });

  it("can be removed only after a start with it read-only", async () => {
    expect(await run("start >/dev/null; rm -r volumes; start")).to.contain(
      "a volume that isn't mounted",
    );
    expect(
      await run("start; mv volumes/100{,.ro}; start; rm -r volumes; start; ls -A common/100"),
    ).to.equal("started\n".repeat(3));
  });

  it("gets the images that the old leader wrote during the rollout, once", async () => {
    const output = await run(`export OPENNEBULA_REPLICAS=3
      OPENNEBULA_POD=one-2 start; sleep 0.05; echo late >common/100/image; sleep 0.05
      OPENNEBULA_POD=one-1 start; OPENNEBULA_POD=one-0 start; cat volumes/100/image
      rm volumes/100/image; OPENNEBULA_POD=one-0 start; ls volumes/100`);
    expect(output).to.equal("started\nstarted\nstarted\nlate\nstarted\n");
  });
});
