import { existsSync, readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { expect } from "chai";
import { KubeApi } from "../../../../cli/lib/kubernetes/apiClient";
import { type JsonObject, getObject, getValue } from "../../../../cli/lib/util/json";
import { resolveKubeContext } from "../../../../components/kubeClient/resolveKubeconfigContext";
import { FakeApiServer } from "../../../support/kubernetes/fakeApiServer";
import { expectRejection } from "../../../support/mocha/errors";
import { useTempDir } from "../../../support/util/tempDir";

/** An API server stub that accepts only one token. */
class AuthenticatingApiStub extends FakeApiServer {
  token = "1";
  groups: unknown;

  protected override handle(
    request: IncomingMessage,
    response: ServerResponse,
    body: string,
  ): void {
    this.groups = request.headers["impersonate-group"];
    if (request.headers.authorization === `Bearer ${this.token}`) {
      super.handle(request, response, body);
      return;
    }
    response.writeHead(401, { "content-type": "application/json" });
    response.end(JSON.stringify({ kind: "Status", code: 401, message: "Unauthorized" }));
  }
}

describe("kubeconfig user authentication", () => {
  const scratch = useTempDir();
  const cluster = new AuthenticatingApiStub();
  beforeEach(async () => {
    cluster.token = "1";
    await cluster.start();
  });
  afterEach(() => {
    cluster.stop();
  });

  /** Opens a client from an untidy kubeconfig: UTF-16, with duplicate keys and a relative plugin path. */
  function open(user: string, more = ""): Promise<KubeApi> {
    const text =
      `apiVersion: v1\nkind: Config\nkind: Config\ncurrent-context: work\n` +
      `clusters:\n- name: work\n  cluster: { server: "${cluster.address}"${more} }\n- name: broken\n` +
      `contexts:\n- name: work\n  context: { cluster: work, user: me }\nusers:\n- name: me\n  user:\n${user}`;
    const KUBECONFIG = scratch.write("logins/config", Buffer.from(`\uFEFF${text}`, "utf16le"));
    return KubeApi.open(resolveKubeContext({}, { cwd: scratch.path, env: { KUBECONFIG } }));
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
    Promise.all(Array.from({ length: 15 }, () => api.list("v1", "Pod", "one")));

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
    const more = `, certificate-authority: ca.pem, extensions: [${extension}]`;
    scratch.write("logins/ca.pem", "text");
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
      Buffer.from("text").toString("base64"),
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

  it("impersonates a user and a group", async () => {
    const api = await open("    token: '1'\n    as: boss\n    as-groups: [system:masters]\n");
    expect(await api.version()).to.equal("v1.34.1");
    expect(cluster.groups).to.equal("system:masters");
  });

  it("sends a separate impersonation header for each group", async () => {
    const api = await open("    token: '1'\n    as: boss\n    as-groups: [a, b, c]\n");
    await api.version();
    // Node.js joins repeated headers with a comma and a space.
    expect(cluster.groups).to.equal("a, b, c");
  });
});
