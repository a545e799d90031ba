import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../../../../support/projectFiles";
import { runForOutput } from "../../../../support/util/runCommand";
import { useTempDir } from "../../../../support/util/tempDir";

/** A 10 GiB volume, and a node's disk with 30 of 100 GiB free. */
const disks = `
const GiB = 2 ** 30;
const isNode = (path) => path === "/var/tmp/uploads";
const mounts = ["/ x ro", "/tmp x rw", "/var/lib/one x ro", "/var/tmp x rw", "/var/tmp/sunstone x rw", "/var/tmp/big x rw", "/mnt/a\\\\040b x rw"];
Object.assign(require("node:fs/promises"), {
  mkdir: async () => {},
  symlink: async () => {},
  readdir: async () => [],
  readFile: async () => mounts.map((mount) => "x " + mount).join("\\n"),
  stat: async (path) => ({ dev: path }),
  statfs: async (path) => ({ bsize: GiB, bavail: isNode(path) ? 30 : 10, blocks: isNode(path) ? 100 : 10 }),
});
const place = (size, tmpdir, write = (directory) => directory) =>
  load("upload_space").reserveSpace({ tmpdir, length: size * GiB }, write).catch(({ status }) => status);`;

/** OpenNebula 7.0's session check, which reads only the Authorization header. A user's ID serves as the JWT. */
const sessions = `
const session = load("session");
const login = (id) => ({ claims: { iss: id }, expiry: Date.now() / 1000 + 3600 });
session.replaceSessions({ resumeLogin: login });
session.setLoginCheck(({ headers }, _, next) => {
  const [, jwt] = /^Bearer (\\d+)$/.exec(headers.authorization) ?? [];
  if (jwt) next(require("jwt-simple").decode(jwt));
});`;

describe("The guard in FireEdge", () => {
  const home = useTempDir();

  async function evaluate(script: string): Promise<unknown> {
    home.write(".one/fireedge_key", "key");
    home.write(".one/sunstone_auth", "serveradmin:secret");
    home.write("node_modules/jwt-simple.js", "");
    home.write(
      "main.js",
      `process.env.HOME = __dirname;
      const load = (name) => require(${JSON.stringify(join(projectRoot, "docker/library/fireedge/"))} + name);
      (async () => { ${script} })().then((result) => console.log(JSON.stringify(result)));`,
    );
    return JSON.parse(await runForOutput(process.execPath, [join(home.path, "main.js")]));
  }

  it("puts an upload on the volume, or else on the node's disk unless that risks an eviction", async () => {
    expect(
      await evaluate(`${disks}
        const places = [await place(4), await place(10), await place(15), await place(10, undefined, () => place(10))];
        process.env.OPENNEBULA_ONED_EPHEMERAL_MIB = "8192";
        return [...places, await place(7), await place(10)];`),
    ).to.deep.equal(["/var/tmp/sunstone", "/var/tmp/uploads", 507, 507, "/var/tmp/uploads", 507]);
  });

  it("uses Sunstone's tmpdir only on a custom volume", async () => {
    const custom = ["/var/tmp/big", "/mnt/a b/c"];
    const others = ["/tmp", "/var/tmp/", "/var/tmp/bigger", "/var/lib/one/datastores/tmp", "/srv"];
    expect(
      await evaluate(
        `${disks} return Promise.all(${JSON.stringify([...custom, ...others])}.map((tmpdir) => place(0.5, tmpdir)));`,
      ),
    ).to.deep.equal([...custom, ...others.map(() => "/var/tmp/sunstone")]);
  });

  it("makes a user's further actions wait, even for one that fails", async () => {
    expect(
      await evaluate(`const limit = new (load("commands").UserLimit)(2, "actions", 2);
        let running = 0;
        const work = async () => { const status = ++running; await new Promise(setImmediate); running--; throw { status }; };
        const burst = () => Promise.all([1, 1, 1, 1, 1].map((user) => limit.run(user, work).catch(({ status }) => status)));
        return [await burst(), await burst()];`),
    ).to.deep.equal(Array(2).fill([1, 2, 2, 2, 429]));
  });

  it("finds OpenNebula 7.0's session in the query, even behind a proxy's login", async () => {
    expect(
      await evaluate(`${sessions}
        return ["2", "wrong", undefined].map((token) => session.findCaller({ authorization: "Basic a" }, { token })?.id);`),
    ).to.deep.equal([2, null, null]);
  });

  it("reconnects a console without a session only in its user's browser, until the login expires", async () => {
    expect(
      await evaluate(`${sessions}
        load("oned").readObject = async () => ({ ID: "2", NAME: "alice", ENABLED: "1", TEMPLATE: {} });
        const { issueConsoleToken, redeemConsoleToken } = load("console_token");
        const cookies = {};
        const issue = (id) => issueConsoleToken({ headers: {}, query: {}, params: { id: "7", type: "vnc" } },
          { id, login: login(id) }, { cookie: (name, value) => (cookies[id] = name + "=" + value) });
        const [token, start] = [await issue(2), Date.now(), await issue(3)];
        const redeem = (minutes, cookie) => {
          Date.now = () => start + minutes * 60_000;
          try { return redeemConsoleToken(token, { cookie }).vmId; } catch ({ status }) { return status; }
        };
        return Promise.all([redeem(0), redeem(2, cookies[2]), redeem(2), redeem(2, cookies[3]),
          redeem(2, "ConsoleReconnect=" + token), redeem(61, cookies[2])]);`),
    ).to.deep.equal([7, 7, 401, 401, 401, 401]);
  });
});
