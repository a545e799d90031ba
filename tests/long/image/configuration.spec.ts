import { expect } from "chai";
import { usePod } from "../../image/support/suiteHooks";
import { getConfiguredRepository } from "../../support/image/packageRepository";
import { skipBecause } from "../../support/mocha/skip";

const checksumAllFiles = "cd /pod/etc && find . /pod/remotes -type f | sort | xargs sha256sum";

describe("entrypoint command prepare (edge cases)", () => {
  const pod = usePod();

  afterEach(async () => {
    await pod.asRoot("rm -f /pod/settings/* /pod/secret-settings/*");
  });

  function readChecksums(): Promise<string> {
    return pod.asRoot(checksumAllFiles);
  }

  it("ignores empty environment variables", async () => {
    await pod.complete("prepare");
    const without = await readChecksums();
    const names = ["HOSTNAME", "MONITOR_PORT", "ONEGATE_ENDPOINT"];
    const empty = [...names, "DB_BACKEND"].map((name) => [`OPENNEBULA_${name}`, ""]);
    await pod.complete("prepare", Object.fromEntries(empty) as Record<string, string>);
    expect(await readChecksums()).to.equal(without);
  });

  it("marks the S3 secret key as encrypted exactly once, even if a setting does so too", async () => {
    const line = 'DATASTORE_ENCRYPTED_ATTR = "RESTIC_S3_SECRET_ACCESS_KEY"';
    const count = async (): Promise<number> =>
      (await pod.read("etc/oned.conf")).split("\n").filter((candidate) => candidate === line)
        .length;
    await pod.complete("prepare");
    expect(await count()).to.equal(1);
    const setting = String.raw`ins DATASTORE_ENCRYPTED_ATTR "\"RESTIC_S3_SECRET_ACCESS_KEY\""`;
    await pod.write("settings/settings", `/etc/one/oned.conf ${setting}`);
    await pod.complete("prepare");
    expect(await count()).to.equal(1);
  });

  it("restricts the backup and recovery attributes to administrators, without duplicating settings", async () => {
    const names = ["BACKUP", "BACKUP_TRIAL", "RECOVERY", "RECOVERY_PRIORITY"];
    const listRestricted = async (): Promise<string[]> => {
      const lines = (await pod.read("etc/oned.conf")).matchAll(/^VM_RESTRICTED_ATTR = "(.*)"$/gm);
      return [...lines].flatMap(([, name = ""]) => (names.includes(name) ? [name] : []));
    };
    await pod.complete("prepare");
    expect(await listRestricted()).to.deep.equal(names);
    expect(await pod.read("etc/oned.conf")).to.contain('IMAGE_RESTRICTED_ATTR = "BACKUP_JOB_ID"');
    const onegateConfig = await pod.read("etc/onegate-server.conf");
    for (const name of names) expect(onegateConfig).to.match(new RegExp(`^ *- ${name}$`, "m"));
    const settings = [
      String.raw`/etc/one/oned.conf ins VM_RESTRICTED_ATTR "\"BACKUP\""`,
      '/etc/one/onegate-server.conf ins :restricted_attrs "RECOVERY"',
    ];
    await pod.write("settings/settings", settings.join("\n"));
    await pod.complete("prepare");
    expect((await listRestricted()).sort()).to.deep.equal(names);
  });

  it("adds to the lists that onecfg takes for single values, and keeps their other values", async function () {
    if (getConfiguredRepository() === undefined) {
      skipBecause(this, "the stub onecfg has no such fault");
    }
    const readLines = async () => (await pod.read("etc/oned.conf")).match(/^\w.*/gm) ?? [];
    await pod.complete("prepare");
    const before = await readLines();
    const added = [
      ["USER_ENCRYPTED_ATTR", "BILLING_KEY"],
      ["QUOTA_VM_ATTRIBUTE", "GPU_SMALL"],
      ["QUOTA_VM_ATTRIBUTE", "GPU_LARGE"],
    ];
    const settings = [...added, ["USER_ENCRYPTED_ATTR", "SSH_PASSPHRASE"]].map(
      ([key, value]) => String.raw`/etc/one/oned.conf ins ${key} "\"${value}\""`,
    );
    await pod.write("settings/settings", settings.join("\n"));
    await pod.complete("prepare");
    expect(await readLines()).to.have.members([
      ...before,
      ...added.map(([key, value]) => `${key} = "${value}"`),
    ]);
  });

  it("reports the line of a setting for a file that this OpenNebula version lacks", async () => {
    await pod.complete("prepare");
    const before = await readChecksums();
    await pod.write(
      "settings/settings",
      "/etc/one/oned.conf set LOG/DEBUG_LEVEL 5\n/etc/one/nowhere.conf set A 1\n",
    );
    const output = await pod.expectFailure("prepare");
    expect(output).to.contain("settings, line 2 (/etc/one/nowhere.conf set A): OpenNebula 7.");
    expect(output).to.contain(
      " has no file /etc/one/nowhere.conf. Correct the file name or remove",
    );
    expect(await readChecksums(), "no file is partially changed").to.equal(before);
  });

  it("never prints the value of a rejected secret setting", async () => {
    await pod.write("secret-settings/settings", "/etc/one/oned.conf set DB/PASSWD hush-hush\n");
    const output = await pod.expectFailure("prepare");
    expect(output).to.contain("secret-settings, line 1 (/etc/one/oned.conf set DB/PASSWD)");
    expect(output).not.to.contain("hush");
  });
});
