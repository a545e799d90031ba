import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, request, type Server } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { buildUserInfoCall } from "../../../../image/support/xmlRpc";
import { isPortOpen } from "../../../../support/cluster/connectivity";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import { findFreeLoopbackAddress } from "../../../../support/servers/fakeHttpServer";
import { ServerProcesses } from "../../../../support/servers/serverProcesses";

type Answer = readonly [status: number, body: string];

const formatResult = (code: number) =>
  `<params><param><value><array><data>\r\n<value><boolean>${code === 0 ? 1 : 0}</boolean></value>\r
<value><string>text</string></value>\r\n<value><i4>${code}</i4></value>\r\n<value><i4>256</i4></value>`;

describe("A gate", () => {
  const scripts = ScriptSandbox.forSuite("haproxy");
  let processes = new ServerProcesses();
  let daemon: Server | undefined;
  let port = 0;

  afterEach(async () => {
    await processes.stop();
    daemon?.close();
    processes = new ServerProcesses();
  });

  async function start(protocol: string, answer: () => Answer | Promise<Answer>, setUp = "") {
    port = Number((await findFreeLoopbackAddress()).split(":")[1]);
    daemon = createServer((incoming, response) => {
      void text(incoming)
        .then(answer)
        .then(([status, body]) =>
          response.writeHead(status, { "set-cookie": "a=b; HttpOnly" }).end(body),
        );
    });
    await once(daemon.listen(port, "127.0.0.1"), "listening");
    const { code, stderr } = await scripts.script(`. $LIBRARY/load edge/gate
      list_gate_addresses() { echo 127.0.1.1; }
      OPENNEBULA_PUBLIC_SCHEME=https
      print_gate_configuration ${port}/${protocol}/64 | sed '${setUp}' >/tmp/gate.cfg`);
    expect(code, stderr).to.equal(0);
    const args = ["-db", "-f", scripts.path("/tmp/gate.cfg")];
    await processes.start("haproxy", args, () => isPortOpen("127.0.1.1", port));
  }

  /** Returns the HTTP status, or "closed" if the connection ends without a response. */
  function call(secret = "secret", path = "/fireedge/api/auth"): Promise<unknown> {
    const options = { host: "127.0.1.1", port, path, method: "POST", auth: secret, agent: false };
    return new Promise((resolve) => {
      request(options, (response) => {
        resolve(response.resume().statusCode);
      })
        .on("error", () => {
          resolve("closed");
        })
        .end(buildUserInfoCall(secret));
    });
  }

  function recordRefusal(secondsAgo: number): void {
    const time = Math.floor(Date.now() / 1000) - secondsAgo;
    writeFileSync(scripts.path("/run/one/login-refused"), String(time));
  }

  it("keeps Sunstone's login and its cookie from unencrypted connections", async () => {
    await start("web", () => [200, ""]);
    const send = async (method: string, headers: Record<string, string>) => {
      const url = `http://127.0.1.1:${port}/fireedge/api/auth`;
      const response = await fetch(url, { method, headers, redirect: "manual" });
      return (
        response.headers.get("set-cookie") ?? response.headers.get("location") ?? response.status
      );
    };
    expect([
      await send("POST", {}),
      await send("POST", { "x-forwarded-proto": "https" }),
      await send("POST", { origin: "https://cloud.example.net" }),
      await send("POST", { "x-forwarded-proto": "http" }),
      await send("GET", { "x-forwarded-proto": "http" }),
    ]).to.deep.equal([
      "a=b; HttpOnly",
      "a=b; HttpOnly; Secure",
      "a=b; HttpOnly; Secure",
      400,
      `https://127.0.1.1:${port}/fireedge/api/auth`,
    ]);
  });

  it("gives a guest no response if OneGate has stopped", async () => {
    await start("rest", () => [200, ""]);
    expect(await call()).to.equal(200);
    daemon?.close().closeAllConnections();
    expect([await call(), await call("other")]).to.deep.equal(["closed", "closed"]);
  });

  for (const [limit, setUp] of [
    ["is full", "s/queue ge 4096/queue ge 1/"],
    ["times out", "s/timeout queue.*/timeout queue 50ms/"],
  ]) {
    it(`gives a guest no response if the queue ${limit}, and still serves known guests`, async () => {
      let isBusy = false;
      await start("rest", () => (isBusy ? new Promise(() => undefined) : [200, ""]), setUp);
      await call();
      isBusy = true;
      const calls = Array.from({ length: 50 }, (_, guest) => call(`guest${guest}`));
      expect(await Promise.race(calls)).to.equal("closed");
      isBusy = false;
      expect(await call()).to.equal(200);
    });
  }

  it("lets a credential's first call finish, and then passes on the others together", async () => {
    const [events, others] = [new Array<string>(), new EventTarget()];
    await start("xml-rpc", async () => {
      const count = events.push("start");
      if (count === 1) await sleep(200).then(() => events.push("end"));
      else if (count < 7) await once(others, "arrived");
      else others.dispatchEvent(new Event("arrived"));
      return [200, formatResult(0)];
    });
    const statuses = await Promise.all(Array.from({ length: 6 }, () => call()));
    expect([...new Set(statuses), events.indexOf("end")]).to.deep.equal([200, 1]);
  });

  for (const [protocol, rejection, other, refusal] of [
    ["xml-rpc", [200, formatResult(256)], [200, formatResult(1024)], 503],
    ["rest", [401, ""], [404, ""], "closed"],
    ["web", [401, ""], [404, ""], 503],
  ] as const) {
    it(`reports no wrong password by ${protocol} while logins are refused`, async () => {
      let answer: Answer = [200, formatResult(0)];
      await start(protocol, () => answer);
      await call("known");
      answer = rejection;
      expect(await call()).to.equal(rejection[0]);
      recordRefusal(0);
      expect([await call(), await call("known")]).to.deep.equal([refusal, refusal]);
      if (protocol === "web") expect(await call("expired", "/fireedge/api/vm")).to.equal(401);
      answer = other;
      expect(await call()).to.equal(other[0]);
      answer = rejection;
      recordRefusal(60);
      expect(await call()).to.equal(rejection[0]);
    });
  }

  it("admits as many calls as MAX_CONN specifies, and leaves the pod its reserve", async () => {
    const { stdout, stderr } = await scripts.script(`. $LIBRARY/load edge/gate
      supervise_gate() { echo "$@" "$(grep -i '^ *MAX_CONN *=' /etc/one/oned.conf)"; }
      for line in '#MAX_CONN = 15' 'MAX_CONN=15' ' max_conn = "240" # large' 'MAX_CONN = 0800'; do
        printf 'GRPC_PORT = 2634\nMAX_CONN_BACKLOG = 9\n%s' "$line" >/etc/one/oned.conf
        reserve_connections /etc/one/oned.conf
        supervise_oned_gate
      done`);
    expect(stdout.trim().split("\n"), stderr).to.deep.equal([
      "2633/xml-rpc/100 2634/grpc/100 MAX_CONN = 400",
      "2633/xml-rpc/15 2634/grpc/100 MAX_CONN = 315",
      "2633/xml-rpc/240 2634/grpc/240 MAX_CONN = 540",
      "2633/xml-rpc/800 2634/grpc/800 MAX_CONN = 1100",
    ]);
  });
});
