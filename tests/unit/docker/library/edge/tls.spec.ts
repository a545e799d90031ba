import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import tls from "node:tls";
import { expect } from "chai";
import { isPortOpen } from "../../../../support/cluster/connectivity";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import { findFreeLoopbackAddress } from "../../../../support/servers/fakeHttpServer";
import { ServerProcesses } from "../../../../support/servers/serverProcesses";
import { createTempDir, TempDir } from "../../../../support/util/tempDir";
import { TestCa } from "../../../../support/util/testCa";

describe("The TLS proxy", () => {
  const scripts = ScriptSandbox.forSuite("haproxy", "openssl");
  const processes = new ServerProcesses();
  const sockets: Socket[] = [];

  after(async () => {
    for (const socket of sockets) socket.destroy();
    await processes.stop();
  });

  it("spends only one of its connections on a client that stalls in its hello", async () => {
    const [ca, directory] = [new TestCa(), new TempDir(createTempDir())];
    for (const [name, content] of Object.entries(await ca.issue(["127.0.0.1"]))) {
      directory.write(name, content);
    }
    const port = Number((await findFreeLoopbackAddress()).split(":")[1]);
    const script = `. $LIBRARY/load edge/tls
      has_ipv6() { false; }
      print_tls_configuration $TMPDIR/tls.crt $TMPDIR/admin ${port}=1 |
        sed 's/fd-hard-limit.*/maxconn 100/; s/0[.]0[.]0[.]0/127.0.0.1/'`;
    const { stdout } = await scripts.script(script, "", { TMPDIR: directory.path });
    const args = ["-db", "-f", directory.write("haproxy.cfg", stdout)];
    const address = { host: "127.0.0.1", port };
    await processes.start("haproxy", args, () => isPortOpen(address.host, port));

    for (let number = 0; number < 70; number++) {
      const socket = connect(address).on("error", () => undefined);
      sockets.push(socket);
      // The headers of a record and a hello of about 500 bytes.
      await new Promise((resolve) =>
        socket.write(Buffer.from("1603010200010001fc03", "hex"), resolve),
      );
    }
    await sleep(100);
    const client = tls.connect({ ...address, ca: ca.certificate });
    sockets.push(client);
    await once(client, "secureConnect", { signal: AbortSignal.timeout(4000) });
    expect(client.authorized).to.equal(true);
  });
});
