import { existsSync, readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import { expect } from "chai";
import { KubeApi } from "../../../../cli/lib/kubernetes/client";
import { type JsonObject, getObject, getValue } from "../../../../cli/lib/util/json";
import { resolveKubeContext } from "../../../../components/kubeClient/context";
import { expectRejection } from "../../../support/mocha/errors";
import { useTools } from "../../../support/mocha/tools";
import { closeServer, listen } from "../../../support/servers/fakeHttpServer";
import { useTempDir } from "../../../support/util/tempDir";
import { TestCa } from "../../../support/util/testCa";

/** The state of an API server stub that accepts only one token, and asks for a retry while it is overloaded. */
const cluster = { address: "", token: "1", overloads: 0 };

function handle({ headers }: IncomingMessage, response: ServerResponse): void {
  if (cluster.overloads-- > 0) response.writeHead(429, { "retry-after": "0" });
  else if (headers.authorization !== `Bearer ${cluster.token}`) response.writeHead(401);
  response.end(JSON.stringify({ gitVersion: "v1.34.1" }));
}

describe("kubeconfig user authentication", () => {
  const scratch = useTempDir();
  const [ca, server] = [new TestCa(), createServer(handle)];
  useTools("openssl", "bash");
  before(async () => {
    const { "tls.crt": cert, "tls.key": key } = await ca.issue(["127.0.0.1"]);
    server.setSecureContext({ cert, key });
    cluster.address = `https://${await listen(server)}`;
  });
  beforeEach(() => {
    cluster.token = "1";
    scratch.write("logins/ca.pem", ca.certificate);
  });
  after(() => {
    closeServer(server);
  });

  /** Opens a client from an untidy kubeconfig: UTF-16, with duplicate keys and a relative plugin path. */
  function open(user: string, more = ""): Promise<KubeApi> {
    const text =
      `apiVersion: v1\nkind: Config\nkind: Config\ncurrent-context: work\n` +
      `clusters:\n- name: work\n  cluster: { server: "${cluster.address}", certificate-authority: ca.pem${more} }\n- name: broken\n` +
      `contexts:\n- name: work\n  context: { cluster: work, user: me }\nusers:\n- name: me\n  user:\n${user}`;
    const KUBECONFIG = scratch.write("logins/config", Buffer.from(`\uFEFF${text}`, "utf16le"));
    return KubeApi.open(
      resolveKubeContext({}, { cwd: scratch.path, env: { ...process.env, KUBECONFIG } }),
    );
  }

  /** Writes an exec plugin whose token is the number of times it has run, and returns its kubeconfig entry. */
  function writePlugin(status = ""): string {
    const program =
      `#!/bin/sh\ncd "$(dirname "$0")" && echo >>starts\n` +
      `echo "{\\"status\\":{\\"token\\":\\"$(wc -l <starts | tr -d ' ')\\"${status}}}"\n`;
    scratch.write("logins/bin/plugin", program, 0o755);
    return "    exec: { command: bin/plugin, apiVersion: client.authentication.k8s.io/v1 }\n";
  }

  const countRuns = (): number => readFileSync(scratch.resolve("logins/bin/starts"), "utf8").length;
  const sendManyRequests = (api: KubeApi) =>
    Promise.all(Array.from({ length: 15 }, () => api.version()));

  it("runs an exec plugin once for all clients and requests", async () => {
    const user = writePlugin();
    await sendManyRequests(await open(user));
    expect(await (await open(user)).version()).to.equal("v1.34.1");
    expect(countRuns()).to.equal(1);
  });

  it("reruns the plugin after a 401, and gives up if the new token is rejected too", async () => {
    const api = await open(writePlugin());
    await sendManyRequests(api);
    cluster.token = "2";
    await sendManyRequests(api);
    expect(countRuns()).to.equal(2);
    cluster.token = "none";
    const results = await Promise.allSettled([api.version(), api.version()]);
    expect(results.map(({ status }) => status)).to.deep.equal(["rejected", "rejected"]);
    await api.version().catch(() => undefined);
    expect(countRuns()).to.equal(3);
  });

  it("reruns the plugin when the token expires", async () => {
    const api = await open(writePlugin(',\\"expirationTimestamp\\":\\"2020-01-01T00:00:00Z\\"'));
    cluster.token = "2";
    expect(await api.version()).to.equal("v1.34.1");
  });

  it("skips the plugin if the user has a static token", async () => {
    const api = await open(`    token: "1"\n${writePlugin()}`);
    expect(await api.version()).to.equal("v1.34.1");
    expect(existsSync(scratch.resolve("logins/bin/starts"))).to.equal(false);
  });

  it("passes the cluster information and the exec extension to the plugin", async () => {
    const extension = `{ name: client.authentication.k8s.io/exec, extension: { audience: one } }`;
    const more = `, extensions: [${extension}]`;
    const user = writePlugin()
      .replace("{ ", "{ provideClusterInfo: true, ")
      .replace(/plugin/, "asks");
    scratch.write(
      "logins/bin/asks",
      `#!/bin/sh\ncd "$(dirname "$0")" && echo "$KUBERNETES_EXEC_INFO" >info && ./plugin\n`,
      0o755,
    );
    await open(user, more);
    const info = JSON.parse(readFileSync(scratch.resolve("logins/bin/info"), "utf8")) as JsonObject;
    const clusterInfo = getObject(info, "spec", "cluster");
    expect(clusterInfo["config"]).to.deep.equal({ audience: "one" });
    expect(clusterInfo["certificate-authority-data"]).to.equal(
      Buffer.from(ca.certificate).toString("base64"),
    );
    expect(getValue(info, "spec", "interactive")).to.be.a("boolean");
  });

  it("reports a plugin that is missing or fails", async () => {
    const exec = "    exec: { command: no-such-plugin, installHint: get it from the intranet }\n";
    const missing = await expectRejection(open(exec), "ExecPluginNotFound");
    expect(missing.message).to.match(/no-such-plugin .*the intranet/);
    scratch.write("logins/fails.sh", "#!/bin/sh\nexit 3\n", 0o755);
    const failed = await expectRejection(
      open("    exec: { command: ./fails.sh }\n"),
      "ExecPluginFailed",
    );
    expect(failed.message).to.contain("code 3");
  });

  it("rereads a token file for each request", async () => {
    scratch.write("logins/token", "1\n");
    const api = await open("    tokenFile: token\n");
    expect(await api.version()).to.equal("v1.34.1");
    scratch.write("logins/token", "2\n");
    cluster.token = "2";
    expect(await api.version()).to.equal("v1.34.1");
  });

  it("repeats a request if an overloaded server asks for that, at most 10 times", async () => {
    const api = await open("    token: '1'\n");
    cluster.overloads = 10;
    expect(await api.version()).to.equal("v1.34.1");
    cluster.overloads = 11;
    expect(await api.version().catch(String)).to.equal("Error: HTTP status 429");
  });
});
