import { createHash } from "node:crypto";
import { expect } from "chai";
import type { RunningContainer } from "../../image/support/runningContainer";
import { usePod } from "../../image/support/suiteHooks";

const sql = (statement: string): string => `sqlite3 /pod/data/home/one.db "${statement}"`;

/** Kinds of damage that must stop an initialized front-end from starting, with the expected error. */
const fatalStates: readonly (readonly [condition: string, script: string, expected: string])[] = [
  [
    "neither the oneadmin nor the serveradmin password matches the database",
    `printf third | tee /pod/credentials/oneadmin-password >/dev/null
    echo oneadmin:second >/pod/data/home/.one/one_auth
    echo serveradmin:other >/pod/data/home/.one/sunstone_auth`,
    "neither the configured oneadmin password nor the password in",
  ],
  [
    "the encryption key of the database is lost",
    "rm /pod/data/home/.one/one_key",
    "one_key is missing",
  ],
  ["the database is lost", "rm /pod/data/home/one.db", "this front-end previously had users in it"],
  [
    "the database and its record are lost but its images are not",
    `cd /pod/data/home && rm one.db .opennebula-kubernetes/database
    mkdir -p datastores/1 && echo image >datastores/1/0a1b`,
    "the database is empty, but the volume has data",
  ],
  [
    "the database is from a newer OpenNebula version",
    sql("UPDATE local_db_versioning SET version = '99.0.0'"),
    "from a newer OpenNebula version",
  ],
];

describe("front-end start after a failure", () => {
  const pod = usePod({ each: true });
  const readUserBodies = (): Promise<string> => pod.asRoot(sql("SELECT body FROM user_pool"));

  it("completes a first boot that was interrupted before the database was created", async () => {
    await pod.complete("prepare");
    await pod.asRoot(
      "cd /pod/data/home/.one && echo serveradmin:x | tee sunstone_auth oneflow_auth >/dev/null && chown 9869:9869 *",
    );
    await pod.complete("database");
    await (await pod.start("oned")).waitUntilHealthy("oned");
  });

  it("discards the configuration of a solo oned that was killed", async () => {
    await pod.complete("prepare");
    const configured = await pod.read("etc/oned.conf");
    await pod.asRoot(
      `cd /pod/etc && cp -p oned.conf oned.conf.member && echo 'LISTEN_ADDRESS="127.0.0.1"' >>oned.conf`,
    );
    await pod.complete("database");
    expect(await pod.read("etc/oned.conf")).to.equal(configured);
  });

  it("ignores the lock file of a killed oned", async () => {
    await (await pod.boot()).kill();
    expect(await pod.asRoot("ls /pod/run/lock/one")).to.contain("one");
    await (await pod.start("oned")).waitUntilHealthy("oned");
  });

  describe("after a clean shutdown", () => {
    // A first boot takes longer than most of these tests, so each gets a copy of the same volumes.
    let volumes: string | undefined;
    beforeEach(async () => {
      if (volumes === undefined) {
        await (await pod.boot()).stop();
        // Records the database on the volume, which a first boot does only after 30 seconds.
        await pod.complete("database");
        volumes = await pod.asRoot("tar -C /pod --warning=no-file-ignored -cz . | base64");
      } else {
        await pod.asRoot("rm -r /pod/* && base64 -d | tar -C /pod -xzp", volumes);
      }
    });

    const expectLogin = async (oned: RunningContainer): Promise<void> => {
      expect((await oned.run("oneuser", "show", "0")).code).to.equal(0);
    };

    for (const [condition, script, expected] of fatalStates) {
      it(`fails if ${condition}`, async () => {
        await pod.asRoot(script);
        const { code, stderr } = await pod.run("database");
        expect(code, stderr).to.equal(1);
        expect(stderr).to.contain(expected);
      });
    }

    it("completes a first boot that was interrupted before the users were created", async () => {
      await pod.asRoot(
        sql("DELETE FROM user_pool; DELETE FROM pool_control WHERE tablename = 'user_pool'"),
      );
      await pod.boot();
      expect(await pod.read("data/home/.one/sunstone_auth")).to.match(/^serveradmin:/);
    });

    it("keeps its users and encryption key", async () => {
      const key = await pod.read("data/home/.one/one_key");
      await expectLogin(await pod.boot());
      expect(await pod.read("data/home/.one/one_key")).to.equal(key);
    });

    it("writes a changed oneadmin password to the existing database", async () => {
      const configured = await pod.read("etc/oned.conf");
      const declared = "<new>&wörd-пароль";
      await pod.write("credentials/oneadmin-password", declared);
      const { stderr } = await pod.run("database");
      expect(stderr).to.contain("the configured oneadmin password has changed");
      expect(stderr).not.to.contain("wörd");
      expect(await pod.read("data/home/.one/one_auth")).to.equal(`oneadmin:${declared}\n`);
      expect(await pod.read("etc/oned.conf")).to.equal(configured);
      await expectLogin(await pod.boot());
    });

    it("changes nothing if the configured password matches the database", async () => {
      const before = await readUserBodies();
      expect((await pod.run("database")).stderr).not.to.contain("password");
      expect(await readUserBodies()).to.equal(before);
    });

    it("revokes the login tokens of the previous password, and changes nothing else", async () => {
      const token = "<LOGIN_TOKEN><TOKEN>t</TOKEN></LOGIN_TOKEN>";
      const template = "<TEMPLATE><A><![CDATA[it's <b> & \\ ü]]></A>";
      const declared = `replace(body, '<TEMPLATE>', '${token}${template.replace("'", "''")}')`;
      const statement = `UPDATE user_pool SET body = ${declared} WHERE oid = 0`;
      await pod.asRoot("sqlite3 /pod/data/home/one.db", statement);
      const before = await readUserBodies();
      await pod.write("credentials/oneadmin-password", "another");
      await pod.complete("database");
      const hash = (password: string) => createHash("sha256").update(password).digest("hex");
      expect(await readUserBodies()).to.equal(
        before.replace(token, "").replace(hash(pod.password), hash("another")),
      );
      expect(before).to.contain(token).and.to.contain(template);
    });

    it("doesn't change the stored password if oneadmin uses another auth driver", async () => {
      await pod.asRoot(sql("UPDATE user_pool SET body = replace(body, 'core', 'ldap')"));
      const before = await readUserBodies();
      await pod.write("credentials/oneadmin-password", "another");
      await pod.complete("database");
      expect(await readUserBodies()).to.equal(before);
      expect(await pod.read("data/home/.one/one_auth")).to.equal("oneadmin:another\n");
    });

    it("completes a password change that was interrupted between the database and one_auth", async () => {
      await pod.asRoot("printf 'oneadmin:former\\n' >/pod/data/home/.one/one_auth");
      await expectLogin(await pod.boot());
    });

    it("recreates lost credential files of FireEdge, OneFlow and OneGate", async () => {
      const credentials = await pod.read("data/home/.one/onegate_auth");
      await pod.asRoot("cd /pod/data/home/.one && rm sunstone_auth oneflow_auth");
      await pod.complete("database");
      expect(await pod.read("data/home/.one/sunstone_auth")).to.equal(credentials);
    });
  });
});
