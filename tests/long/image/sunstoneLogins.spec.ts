import { expect } from "chai";
import {
  backupEnvironment,
  createFastRepository,
  repositoryEnvironment,
} from "../../image/support/backupRepository";
import { ApiServer } from "../../image/support/fakeApiServer";
import type { RunningContainer } from "../../image/support/runningContainer";
import { TestFrontEnd } from "../../image/support/testFrontEnd";
import { callOned, type RpcValue } from "../../image/support/xmlRpc";
import { getTestImage } from "../../support/image/testImage";
import { skipAfterFailure, skipBecause } from "../../support/mocha/skip";
import { SunstoneSession } from "../../support/servers/sunstoneSession";
import { eventually } from "../../support/util/eventually";

const password = "a-password";
const documentType = 9869;

describe("Sunstone's logins with the real FireEdge", function () {
  skipAfterFailure(this);
  const cloud = TestFrontEnd.forSuite(false);
  const { pod } = cloud;
  let fireedge: RunningContainer;
  let origin: string;

  const logIn = (user = "alice", code = "") => SunstoneSession.logIn(origin, user, password, code);
  const addUser = async (name: string) =>
    Number(await cloud.call("user.allocate", name, password, ""));
  const check = (...sessions: SunstoneSession[]) =>
    Promise.all(sessions.map((session) => session.check(origin)));
  const listDocuments = () => cloud.call("documentpool.info", -2, -1, -1, documentType);

  async function startFireEdge(): Promise<void> {
    fireedge = await pod.start("fireedge", {}, "no");
    await fireedge.waitUntilHealthy("fireedge");
  }

  async function restartFireEdge(meanwhile?: () => Promise<unknown>): Promise<void> {
    await fireedge.kill();
    await meanwhile?.();
    await startFireEdge();
  }

  before(async function () {
    if ((await getTestImage()).isStub) skipBecause(this, "the stub of FireEdge has no login");
    origin = `http://${cloud.address}:2616`;
    await addUser("alice");
    await startFireEdge();
  });

  it("move to a FireEdge with another key, except after a logout", async () => {
    const [first, second, third] = [await logIn(), await logIn(), await logIn()];
    expect([await first.logOut(origin), await second.logOut(origin)]).to.deep.equal([200, 200]);
    expect(await check(first, second, third)).to.deep.equal([401, 401, 200]);
    await restartFireEdge(() => pod.asRoot("printf %032d 1 >/pod/data/home/.one/fireedge_key"));
    expect(await check(first, second, third)).to.deep.equal([401, 401, 200]);
    expect(await third.logOut(origin)).to.equal(200);
    expect(await check(await logIn(), third)).to.deep.equal([200, 401]);
  });

  it("get no 401 while oned is down, and work when it is back", async () => {
    const session = await logIn();
    await cloud.stop();
    for (const path of ["user/info", "hostpool/admininfo", "cluster/admininfo/0"]) {
      expect(await session.check(origin, path), path).to.be.at.least(500);
    }
    await restartFireEdge();
    expect(await session.check(origin)).to.equal(503);
    await cloud.restart();
    expect(await session.check(origin)).to.equal(200);
  });

  it("end when the user is disabled or deleted, also during a restart", async () => {
    const [bob, carol, dave] = [
      await addUser("bob"),
      await addUser("carol"),
      await addUser("dave"),
    ];
    const sessions = [await logIn("bob"), await logIn("carol"), await logIn("dave")] as const;
    await cloud.call("user.enable", bob, false);
    await eventually("the login ends", async () => (await sessions[0].check(origin)) === 401);
    await restartFireEdge(async () => {
      await cloud.call("user.enable", carol, false);
      await cloud.call("user.delete", dave);
      await addUser("dave");
    });
    expect(await check(...sessions)).to.deep.equal([401, 401, 401]);
  });

  it("start only after the second factor", async () => {
    const secret = "JBSWY3DPEHPK3PXP";
    const template = `FIREEDGE=[TWO_FACTOR_AUTH_SECRET="${secret}"]`;
    await cloud.call("user.update", await addUser("erin"), template, 1);
    expect(await logIn("erin").catch(String)).to.contain("HTTP 202");
    expect(await logIn("erin", "abcdef").catch(String)).to.contain("HTTP 401");
    // A code expires at each half minute, so this waits for one that lasts.
    const printCode = `const left = 30_000 - Date.now() % 30_000;
      const speakeasy = require("module").createRequire("/usr/lib/one/fireedge/dist/")("speakeasy");
      setTimeout(() => console.log(speakeasy.totp({ secret: "${secret}", encoding: "base32" })), left < 15_000 ? left + 50 : 0);`;
    const session = await logIn(
      "erin",
      (await fireedge.run("node", "-e", printCode)).stdout.trim(),
    );
    await restartFireEdge();
    expect(await session.check(origin)).to.equal(200);
  });

  it("can't be read, changed or stored by a tenant", async () => {
    const callAsAlice = (method: string, ...params: RpcValue[]) =>
      callOned(cloud.address, `one.document.${method}`, [`alice:${password}`, ...params]);
    const session = await logIn();
    const [, id, name, login] =
      /<ID>(\d+)<.*?<NAME>(.*?)<.*?<LOGIN><!\[CDATA\[(\w+)/s.exec(await listDocuments()) ?? [];
    for (const [method, ...rest] of [["info"], ["update", "A=1", 1], ["delete"]] as const) {
      expect((await callAsAlice(method, Number(id), ...rest)).value).to.contain("Not authorized");
    }
    expect(await session.logOut(origin)).to.equal(200);
    expect(await listDocuments()).not.to.contain(name);
    const copy = await callAsAlice("allocate", `NAME="${name}" LOGIN="${login}"`, documentType);
    expect(copy.ok).to.equal(true);
    await restartFireEdge();
    expect(await session.check(origin)).to.equal(401);
  });

  it("work in a disabled zone", async () => {
    const session = await logIn();
    await restartFireEdge(() => cloud.call("zone.enable", 0, false));
    expect(await check(session, await logIn())).to.deep.equal([200, 200]);
    await cloud.call("zone.enable", 0, true);
  });

  it("aren't revived by a restore", async () => {
    await ApiServer.start(pod);
    await pod.write("repository-secrets/password", password);
    await createFastRepository(pod, password);
    const session = await logIn();
    await pod.complete("backup", backupEnvironment);
    expect(await session.logOut(origin)).to.equal(200);
    await restartFireEdge(async () => {
      await cloud.stop();
      await pod.complete("restore", {
        ...repositoryEnvironment,
        OPENNEBULA_RESTORE_REQUEST: "latest",
        OPENNEBULA_RESTORE_SNAPSHOT: "latest",
        OPENNEBULA_RESTORE_FORCE: "yes",
      });
      await cloud.restart();
    });
    expect(await check(session, await logIn())).to.deep.equal([401, 200]);
  });

  it("end when FireEdge's key is rotated", async () => {
    const session = await logIn();
    await restartFireEdge(() => cloud.restart({ OPENNEBULA_FIREEDGE_KEY_GENERATION: "2" }));
    expect(await check(session, await logIn())).to.deep.equal([401, 200]);
  });
});
