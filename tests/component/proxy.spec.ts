import { execFile } from "node:child_process";
import { chmodSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { promisify } from "node:util";
import { expect } from "chai";
import { buildProxyVariables } from "../../components/image";
import { Authority } from "../support/authority";
import { freeAddress, shut } from "../support/listen";
import { Programs } from "../support/programs";
import { scratchForEach } from "../support/scratch";
import { valueOf } from "../support/settle";
import { skipBecause, skipWithout } from "../support/skip";

const run = promisify(execFile);

describe("squid as the proxy to the internet", () => {
  skipWithout("squid", "curl", "ruby", "openssl");
  const folder = scratchForEach();
  const servers: Server[] = [];
  const programs = new Programs();
  let url = "";

  /** A server that the programs reach without the proxy. */
  async function target(address: string): Promise<string> {
    const server = createServer((_, response) => void response.end("direct"));
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, address, resolve));
    return `http://${address}:${(server.address() as AddressInfo).port}/`;
  }

  /** Starts squid, with these options of its port and these further lines. */
  async function start(options = "", ...more: readonly string[]): Promise<void> {
    const address = await freeAddress();
    url = `http://${address}`;
    chmodSync(folder.path, 0o777);
    const lines = [
      ...[`http_port ${address} ${options}`, ...more, "http_access allow all", "cache deny all"],
      ...["pid_filename none", "access_log none", "cache_log /dev/null", "shutdown_lifetime 0"],
      // Ruby asks a proxy for no address of this machine, so only squid knows this name.
      `hosts_file ${folder.write("hosts", "127.0.2.1 far.test\n")}\n`,
    ];
    const file = folder.write("squid.conf", lines.join("\n"));
    await programs.start("squid", ["-N", "-f", file], () => fetch(url).then(Boolean, () => false));
  }

  afterEach(async () => {
    await programs.stop();
    for (const server of servers.splice(0)) shut(server);
  });

  /** Who answers Ruby and curl, the programs that oned downloads with. */
  async function ways(address = "", trust: NodeJS.ProcessEnv = {}): Promise<string[]> {
    const except = ["127.0.1.0/24"];
    const variables = await valueOf(buildProxyVariables({ url, except }, "localhost,127.0.0.1"));
    const env = { ...process.env, ...trust, ...variables };
    const script = "print Net::HTTP.get(URI(ARGV[0]))";
    const answers = [
      run("ruby", ["-r", "net/http", "-e", script, address], { env }),
      run("curl", ["-sS", address], { env }),
    ].map((answer) => answer.then(({ stdout }) => stdout, String));
    const found = /^direct$|squid|certificate/;
    return (await Promise.all(answers)).map((text) => found.exec(text)?.[0] ?? text);
  }

  it("gets what isn't excepted", async () => {
    await start();
    const [inside, excepted] = await Promise.all(["127.0.0.1", "127.0.1.1"].map(target));
    expect(await ways(inside)).to.deep.equal(["direct", "direct"]);
    expect(await ways(excepted)).to.deep.equal(["direct", "direct"]);
    // Nothing listens there, which squid says.
    expect(await ways("http://far.test:1/")).to.deep.equal(["squid", "squid"]);
  });

  it("may open TLS, if its authority is trusted", async function () {
    const { stdout } = await run("squid", ["-v"]);
    if (!stdout.includes("--with-openssl")) skipBecause(this, "squid is built without OpenSSL");
    const authority = new Authority();
    const { "tls.crt": certificate, "tls.key": key } = await authority.issue(["far.test"]);
    const file = folder.write("squid.pem", certificate + key);
    await start(`ssl-bump generate-host-certificates=off tls-cert=${file}`, "ssl_bump bump all");
    const trust = folder.write("proxy-ca.crt", authority.certificate);
    const programs = { SSL_CERT_FILE: trust, CURL_CA_BUNDLE: trust };
    expect(await ways("https://far.test:1/")).to.deep.equal(["certificate", "certificate"]);
    expect(await ways("https://far.test:1/", programs)).to.deep.equal(["squid", "squid"]);
  });
});
