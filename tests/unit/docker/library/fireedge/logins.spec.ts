import { chmodSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../../../../support/projectFiles";
import { runForOutput } from "../../../../support/util/runCommand";
import { useTempDir } from "../../../../support/util/tempDir";

/** An XML-RPC client whose oned answers in JSON, from the global `state`. */
const fakeClient = `
const methods = {
  "one.userquota.info": () => ({}),
  "one.zonepool.info": () => ({ ZONE: { ID: "100", NAME: "b", TEMPLATE: { ENDPOINT: "http://b.invalid/RPC2" } } }),
  "one.user.info": (id) => state.users[id] && { ENABLED: state.users[id], PASSWORD: state.password ?? "first" },
  "one.documentpool.info": () => ({ DOCUMENT: Object.values(state.documents).reverse() }),
  "one.document.delete": (id) => delete state.documents[id],
  "one.document.allocate": (template) => {
    const [, NAME, , LOGIN] = template.split('"');
    return (state.documents[++state.lastId] = { ID: state.lastId, NAME, TEMPLATE: { LOGIN } });
  },
};
exports.createClient = () => ({ options: {}, methodCall: (method, [, ...values], callback) => setImmediate(() => {
  if (globalThis.failing?.test(method)) return callback(new Error("no response"));
  const root = methods[method](...values);
  callback(undefined, [root !== undefined, JSON.stringify({ root }), 0x400]);
}) });`;

/** Does what FireEdge does with the guard's logins. Each JWT has a label, such as "a". */
const prelude = `
const logins = require(${JSON.stringify(join(projectRoot, "docker/library/fireedge/logins.js"))});
globalThis.state = require("./state.json");
let startSweep, endSweep;
// A sweep ends by scheduling the next one.
globalThis.setTimeout = (callback) => ((startSweep = callback), endSweep?.(), { unref() {} });
const sweep = () => new Promise((resolve) => ((endSweep = resolve), startSweep()));
function logIn(label, id = 2, seconds = 3600) {
  const claims = { iss: String(id), aud: "serveradmin:user" + id, jti: "token-" + id + seconds };
  (records[claims.aud] ??= { tokens: [] }).tokens.push({ token: claims.jti, [expiryField]: Date.now() / 1000 + seconds });
  state.jwts[label] = logins.startLogin(claims, JSON.stringify);
  return new Promise((end) => { const response = { end }; logins.delayResponse(response); response.end(); });
}
const logOut = (label) => logins.logOut({}, { login: logins.resumeLogin(state.jwts[label]) }, { clearCookie() {} });
const listValid = () => Object.keys(state.jwts).filter((label) => {
  try {
    const { aud, jti } = logins.resumeLogin(state.jwts[label]).claims;
    return records[aud].tokens.some((entry) => entry.token === jti && entry[expiryField] > Date.now() / 1000);
  } catch (error) {
    if (error.message !== "The login has ended.") throw error;
  }
}).join();
const countDocuments = () => Object.keys(state.documents).length;
function finish(result = null) {
  require("node:fs").writeFileSync("state.json", JSON.stringify(state));
  console.log(JSON.stringify(result));
}`;

describe("Sunstone's logins", () => {
  const home = useTempDir();

  beforeEach(() => {
    home.write(".one/sunstone_auth", "serveradmin:first\n");
    home.write("node_modules/xmlrpc.js", fakeClient);
    home.write("node_modules/fast-xml-parser.js", "exports.parse = JSON.parse;");
    // The fake oned accepts any token.
    chmodSync(home.write("ruby", '#!/bin/sh\nprintf "serveradmin:$6:token"'), 0o755);
    const state = { users: { 2: "1", 3: "1", 4: "1" }, documents: {}, lastId: 0, jwts: {} };
    home.write("state.json", JSON.stringify(state));
  });

  /** Runs a script in a new process, which is killed as soon as the script returns. */
  async function run(
    script: string,
    { store = "sessionStore", expiry = "expires", generation = "1", failing = "^$" } = {},
  ): Promise<unknown> {
    const program = `${prelude}
      const records = (globalThis.${store} = {}), expiryField = "${expiry}";
      globalThis.failing = /${failing}/;
      logins.loadLogins().then(async (isLoaded) => { ${script} }).then(finish).then(() => process.exit());`;
    const env = { PATH: home.path, HOME: home.path, FIREEDGE_KEY_GENERATION: generation };
    const args = [home.write("main.js", program)];
    const output = await runForOutput(process.execPath, args, { cwd: home.path, env });
    return JSON.parse(output.trim().split("\n").at(-1) ?? "");
  }

  for (const [version, options] of [
    ["7.0", { store: "users", expiry: "time" }],
    ["7.2 and later", {}],
  ] as const) {
    it(`survive a restart of FireEdge ${version}, unless they have ended`, async () => {
      const script = `for (const label of "abc") await logIn(label);
        await logOut("a"); await logOut("b"); await logIn("expired", 2, -1); return listValid();`;
      expect(await run(script, options)).to.equal("c");
      const check = "await sweep(); return [listValid(), countDocuments(), zones[0].zeromq];";
      expect(await run(check, options)).to.deep.equal(["c", 1, "tcp://b.invalid:2101"]);
    });
  }

  it("end when the password changes, also during a restart", async () => {
    const change = 'await logIn("a"); state.password = "second"; await logIn("b"); await sweep();';
    expect(await run(`${change} return listValid();`)).to.equal("b");
    await run('state.password = "third";');
    expect(await run("return listValid();")).to.equal("");
  });

  it("show serveradmin's token neither in the JWT nor in the database", async () => {
    expect(await run('await logIn("a"); return JSON.stringify(state);')).not.to.contain("token-");
  });

  it("reject an altered JWT", async () => {
    const script = `await logIn("a"); state.jwts.b = state.jwts.a.replace("user2", "user3"); return listValid();`;
    expect(await run(script)).to.equal("a");
  });

  it("end for good when their user is disabled or deleted", async () => {
    const script = `await logIn("a", 2); await logIn("b", 3); await logIn("c", 4);
      state.users[2] = "0"; await sweep(); state.users = { 2: "1", 4: "1" }; return listValid();`;
    expect(await run(script)).to.equal("b,c");
    expect(await run("return listValid();")).to.equal("c");
  });

  it("end when FireEdge's key or serveradmin's password is rotated", async () => {
    const check = "await sweep(); return [listValid(), countDocuments()];";
    await run('await logIn("a");');
    expect(await run(check, { generation: "2" })).to.deep.equal(["", 0]);
    await run('await logIn("b");');
    home.write(".one/sunstone_auth", "serveradmin:second\n");
    expect(await run(check)).to.deep.equal(["", 0]);
  });

  it("are limited to each user's newest 100", async () => {
    const script = `await logIn("other", 3);
      await Promise.all(Array.from({ length: 120 }, (_, index) => logIn(index))); return countDocuments();`;
    expect(await run(script)).to.equal(101);
    expect(await run("await logIn(120); return listValid();")).to.match(/^21,.*,120,other$/);
  });

  it("aren't loaded until the leader has applied its log", async () => {
    await run('await logIn("a");');
    const script =
      "failing = undefined; return [isLoaded, await logins.loadLogins(), listValid()];";
    expect(await run(script, { failing: "userquota" })).to.deep.equal([false, true, "a"]);
  });

  it("outlast an outage of oned, and store a logout after it", async () => {
    const script = `await logIn("a"); await logIn("b"); failing = /./;
      const { status } = await logOut("a").catch((error) => error);
      await sweep(); const valid = listValid(); failing = undefined; await sweep(); return [status, valid];`;
    expect(await run(script)).to.deep.equal([503, "b"]);
    expect(await run("return listValid();")).to.equal("b");
  });

  it("work until the next restart if oned rejects writes", async () => {
    const script = 'await logIn("a"); return listValid();';
    expect(await run(script, { failing: "allocate" })).to.equal("a");
  });
});
