import { execFile } from "node:child_process";
import { chmodSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { promisify } from "node:util";
import { expect } from "chai";
import { buildProxyVariables } from "../../../../components/image";
import { skipBecause } from "../../../support/mocha/skip";
import { useTools } from "../../../support/mocha/tools";
import { resolveOutput } from "../../../support/pulumi/sdkInternals";
import { findFreeLoopbackAddress, closeServer } from "../../../support/servers/fakeHttpServer";
import { ServerProcesses } from "../../../support/servers/serverProcesses";
import { useTempDir } from "../../../support/util/tempDir";
import { TestCa } from "../../../support/util/testCa";

const run = promisify(execFile);

/** Returns a URL with a name that only Squid resolves and an unused port. */
async function getUnreachableUrl(scheme: string): Promise<string> {
  const { port } = new URL(`http://${await findFreeLoopbackAddress()}`);
  return `${scheme}://far.test:${port}/`;
}

describe("Squid as the internet proxy", () => {
  useTools("squid", "curl", "ruby", "openssl", "bash");
  const directory = useTempDir();
  const servers: Server[] = [];
  const programs = new ServerProcesses();
  let url = "";

  /** Starts an HTTP server that responds with "direct", and returns its URL. */
  async function startOrigin(address: string): Promise<string> {
    const server = createServer((_, response) => void response.end("direct"));
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, address, resolve));
    return `http://${address}:${(server.address() as AddressInfo).port}/`;
  }

  /** Starts Squid with the given `http_port` options and additional configuration lines. */
  async function startSquid(options = "", ...extraLines: readonly string[]): Promise<void> {
    const address = await findFreeLoopbackAddress();
    url = `http://${address}`;
    chmodSync(directory.path, 0o777);
    const lines = [
      ...[
        `http_port ${address} ${options}`,
        ...extraLines,
        "http_access allow all",
        "cache deny all",
      ],
      ...["pid_filename none", "access_log none", "cache_log /dev/null", "shutdown_lifetime 0"],
      // Ruby bypasses the proxy for loopback addresses, so use a name that only Squid can resolve.
      `hosts_file ${directory.write("hosts", "127.0.2.1 far.test\n")}\n`,
    ];
    const file = directory.write("squid.conf", lines.join("\n"));
    await programs.start("squid", ["-N", "-f", file], () => fetch(url).then(Boolean, () => false));
  }

  afterEach(async () => {
    await programs.stop();
    for (const server of servers.splice(0)) closeServer(server);
  });

  /** Fetches a URL with Ruby and curl, which oned uses for downloads, and classifies each response. */
  async function findResponders(address = "", trust: NodeJS.ProcessEnv = {}): Promise<string[]> {
    const except = ["127.0.1.0/24"];
    const variables = await resolveOutput(
      buildProxyVariables({ url, except }, "localhost,127.0.0.1"),
    );
    const env = { ...process.env, ...trust, ...variables };
    const script = "print Net::HTTP.get(URI(ARGV[0]))";
    const responses = [
      run("ruby", ["-r", "net/http", "-e", script, address], { env }),
      run("curl", ["-sS", address], { env }),
    ].map((response) => response.then(({ stdout }) => stdout, String));
    const responder = /^direct$|squid|certificate/;
    return (await Promise.all(responses)).map((text) => responder.exec(text)?.[0] ?? text);
  }

  it("receives all requests except those to excluded addresses", async () => {
    await startSquid();
    const [inside, excepted] = await Promise.all(["127.0.0.1", "127.0.1.1"].map(startOrigin));
    expect(await findResponders(inside)).to.deep.equal(["direct", "direct"]);
    expect(await findResponders(excepted)).to.deep.equal(["direct", "direct"]);
    // Nothing listens on that port, so Squid returns its error page.
    expect(await findResponders(await getUnreachableUrl("http"))).to.deep.equal(["squid", "squid"]);
  });

  it("can inspect TLS if its CA is trusted", async function () {
    const { stdout } = await run("squid", ["-v"]);
    if (!stdout.includes("--with-openssl")) skipBecause(this, "squid is built without OpenSSL");
    const authority = new TestCa();
    const { "tls.crt": certificate, "tls.key": key } = await authority.issue(["far.test"]);
    const file = directory.write("squid.pem", certificate + key);
    await startSquid(
      `ssl-bump generate-host-certificates=off tls-cert=${file}`,
      "ssl_bump bump all",
    );
    const trust = directory.write("proxy-ca.crt", authority.certificate);
    const trustEnv = { SSL_CERT_FILE: trust, CURL_CA_BUNDLE: trust };
    expect(await findResponders(await getUnreachableUrl("https"))).to.deep.equal([
      "certificate",
      "certificate",
    ]);
    expect(await findResponders(await getUnreachableUrl("https"), trustEnv)).to.deep.equal([
      "squid",
      "squid",
    ]);
  });
});
