import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/**
 * Returns the data that a loopback TCP server receives while `probe` runs. `respond` gets the data so far and may
 * return a response.
 */
async function captureRequest(
  respond: (chunk: string) => string | undefined,
  probe: (port: number) => Promise<void>,
): Promise<string> {
  let text = "";
  const server = createServer((client) => {
    client.on("error", () => undefined);
    client.on("data", (chunk) => {
      text += chunk.toString();
      const response = respond(text);
      if (response !== undefined) client.end(response);
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  await probe((server.address() as AddressInfo).port);
  server.close();
  return text;
}

describe("The health probes", () => {
  const scripts = ScriptSandbox.forSuite("curl");

  async function expectDaemonProbe(port: number, expected: number): Promise<void> {
    const { code, stderr } = await scripts.script(
      `. $LIBRARY/load runtime/daemon
      is_healthy ${port}`,
    );
    expect(code, stderr).to.equal(expected);
  }

  it("send no complete request to OpenNebula's services, which log every request", async () => {
    const request = await captureRequest(
      (text) => (text.includes("\r\n\r\n") ? "HTTP/1.1 100 Continue\r\n\r\n" : undefined),
      (port) => expectDaemonProbe(port, 0),
    );
    expect(request).to.match(/\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n$/);
  });

  it("find a gate only once its daemon listens", async () => {
    const openGate = async (port: number, seconds: number) => {
      const script = `. $LIBRARY/load runtime/daemon
        print_gate_configuration() { echo open >&3 && exit; }
        read -rt ${seconds} state < <(supervise_gate ${port}/rest/1 3>&1) || kill $!
        printf %s "\${state:-closed}"`;
      return (await scripts.script(script)).stdout;
    };
    expect(await openGate(1, 0.5)).to.equal("closed");
    await captureRequest(
      () => undefined,
      async (port) => {
        expect(await openGate(port, 20)).to.equal("open");
      },
    );
  });

  it("accept a server that ignores Expect: 100-continue, and fail without an HTTP response", async () => {
    const withBody = /\r\n\r\n1$/;
    const respondAfterBody = (text: string): string | undefined =>
      withBody.test(text) ? "HTTP/1.1 401 Unauthorized\r\n\r\n" : undefined;
    expect(await captureRequest(respondAfterBody, (port) => expectDaemonProbe(port, 0))).to.match(
      withBody,
    );
    await captureRequest(
      () => "SSH-2.0-other\r\n",
      (port) => expectDaemonProbe(port, 1),
    );
    await expectDaemonProbe(1, 1);
  });

  it("call no oned method, which oned would log, and fail without an HTTP response", async () => {
    const noGate = ": no gate";
    const expectOnedProbe = async (port: number, expected: number, setUp = ""): Promise<void> => {
      const gate = createServer();
      if (setUp !== noGate) await once(gate.listen(port, "127.0.0.2"), "listening");
      const { code, stderr } = await scripts.script(
        `sed -i "s/^readonly ONED_PORT=.*/readonly ONED_PORT=${port}/" /usr/local/lib/opennebula-kubernetes/runtime/ports.sh
        ${setUp}
        bash /usr/local/bin/healthy oned`,
      );
      gate.close();
      expect(code === 0, stderr).to.equal(expected === 0);
    };
    const request = await captureRequest(
      () => "HTTP/1.1 405 Method Not Allowed\r\nConnection: close\r\n\r\n",
      (port) => expectOnedProbe(port, 0),
    );
    expect(request).to.match(/^GET /);
    await captureRequest(
      () => "SSH-2.0-other\r\n",
      (port) => expectOnedProbe(port, 1),
    );
    await expectOnedProbe(1, 1, noGate);
    for (const setUp of [noGate, "mkdir -p /etc/one && : >/etc/one/oned.conf.member"]) {
      await captureRequest(
        () => "HTTP/1.1 405 Method Not Allowed\r\nConnection: close\r\n\r\n",
        (port) => expectOnedProbe(port, 1, setUp),
      );
    }
  });
});
