import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { expect } from "chai";
import { Library } from "../../support/library";

/** What a TCP server on the loopback was sent while `ask` ran; it answers each part by `answer`. */
async function heard(
  answer: (part: string) => string | undefined,
  ask: (port: number) => Promise<void>,
): Promise<string> {
  let text = "";
  const server = createServer((client) => {
    client.on("error", () => undefined);
    client.on("data", (part) => {
      text += part.toString();
      const said = answer(text);
      if (said !== undefined) client.end(said);
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  await ask((server.address() as AddressInfo).port);
  server.close();
  return text;
}

describe("Kubernetes' probes", () => {
  const scripts = Library.forChapter("curl");

  async function answers(port: number, expected: number): Promise<void> {
    const { code, stderr } = await scripts.script(
      `. $LIBRARY/load runtime/daemon
      answers ${port}`,
    );
    expect(code, stderr).to.equal(expected);
  }

  it("make no whole call to OpenNebula's servers, which log each one", async () => {
    const asked = await heard(
      (text) => (text.includes("\r\n\r\n") ? "HTTP/1.1 100 Continue\r\n\r\n" : undefined),
      (port) => answers(port, 0),
    );
    expect(asked).to.match(/\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n$/);
  });

  it("know a server that doesn't ask for the body, and one that doesn't answer", async () => {
    const whole = /\r\n\r\n1$/;
    const late = (text: string): string | undefined =>
      whole.test(text) ? "HTTP/1.1 401 Unauthorized\r\n\r\n" : undefined;
    expect(await heard(late, (port) => answers(port, 0))).to.match(whole);
    await heard(
      () => "SSH-2.0-other\r\n",
      (port) => answers(port, 1),
    );
    await answers(1, 1);
  });

  it("call no method of oned, which it would log, and notice one that doesn't answer", async () => {
    const healthy = async (port: number, expected: number): Promise<void> => {
      const { code, stderr } = await scripts.script(
        `sed -i "s/^readonly ONED_PORT=.*/readonly ONED_PORT=${port}/" /usr/local/lib/opennebula-kubernetes/runtime/ports.sh
        bash /usr/local/bin/healthy oned`,
      );
      expect(code === 0, stderr).to.equal(expected === 0);
    };
    const asked = await heard(
      () => "HTTP/1.1 405 Method Not Allowed\r\nConnection: close\r\n\r\n",
      (port) => healthy(port, 0),
    );
    expect(asked).to.match(/^GET /);
    await heard(
      () => "SSH-2.0-other\r\n",
      (port) => healthy(port, 1),
    );
    await healthy(1, 1);
  });
});
