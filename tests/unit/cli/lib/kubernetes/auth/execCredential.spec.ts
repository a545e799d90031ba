import { existsSync, readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { expect } from "chai";
import { findLogin } from "../../../../../../cli/lib/kubernetes/auth/kubeconfig";
import { Api } from "../../../../../../cli/lib/kubernetes/client";
import { type JsonObject, objectAt, valueAt } from "../../../../../../cli/lib/util/json";
import { ApiStub } from "../../../../../support/apiStub";
import { scratchForEach } from "../../../../../support/scratch";

/** A cluster that takes one token. */
class GuardedCluster extends ApiStub {
  token = "1";
  groups: unknown;

  protected override answer(
    request: IncomingMessage,
    response: ServerResponse,
    body: string,
  ): void {
    this.groups = request.headers["impersonate-group"];
    if (request.headers.authorization === `Bearer ${this.token}`) {
      super.answer(request, response, body);
      return;
    }
    response.writeHead(401, { "content-type": "application/json" });
    response.end(JSON.stringify({ kind: "Status", code: 401, message: "Unauthorized" }));
  }
}

describe("the login of a kubeconfig's user", () => {
  const folder = scratchForEach();
  const cluster = new GuardedCluster();
  beforeEach(async () => {
    cluster.token = "1";
    await cluster.start();
  });
  afterEach(() => {
    cluster.stop();
  });

  /** A kubeconfig of people: some keys stand twice, and the plugin is named from its folder. */
  function open(user: string, more = ""): Promise<Api> {
    const text =
      `apiVersion: v1\nkind: Config\nkind: Config\ncurrent-context: work\n` +
      `clusters:\n- name: work\n  cluster: { server: "${cluster.address}"${more} }\n- name: broken\n` +
      `contexts:\n- name: work\n  context: { cluster: work, user: me }\nusers:\n- name: me\n  user:\n${user}`;
    const KUBECONFIG = folder.write("logins/config", Buffer.from(`\uFEFF${text}`, "utf16le"));
    return Api.open(findLogin({}, { folder: folder.path, env: { KUBECONFIG } }));
  }

  /** A plugin whose tokens are the number of its starts. */
  function plugin(status = ""): string {
    const program =
      `#!/bin/sh\ncd "$(dirname "$0")" && echo >>starts\n` +
      `echo "{\\"status\\":{\\"token\\":\\"$(wc -l <starts | tr -d ' ')\\"${status}}}"\n`;
    folder.write("logins/bin/plugin", program, 0o755);
    return "    exec: { command: bin/plugin, apiVersion: client.authentication.k8s.io/v1 }\n";
  }

  const starts = (): number => readFileSync(folder.at("logins/bin/starts"), "utf8").length;
  const askOften = (api: Api) =>
    Promise.all(Array.from({ length: 15 }, () => api.list("v1", "Pod", "one")));

  it("starts its plugin once, for all clients and requests", async () => {
    const user = plugin();
    await askOften(await open(user));
    expect(await (await open(user)).version()).to.equal("v1.34.1");
    expect(starts()).to.equal(1);
  });

  it("starts it again when the server refuses the token, and gives up if it refuses that as well", async () => {
    const api = await open(plugin());
    await askOften(api);
    cluster.token = "2";
    await askOften(api);
    expect(starts()).to.equal(2);
    cluster.token = "none";
    const refused = await Promise.allSettled([api.version(), api.version()]);
    expect(refused.map(({ status }) => status)).to.deep.equal(["rejected", "rejected"]);
    await api.version().catch(() => undefined);
    expect(starts()).to.equal(3);
  });

  it("starts it again when the token expires", async () => {
    const api = await open(plugin(',\\"expirationTimestamp\\":\\"2020-01-01T00:00:00Z\\"'));
    cluster.token = "2";
    expect(await api.version()).to.equal("v1.34.1");
  });

  it("starts no plugin for who has a token", async () => {
    const api = await open(`    token: "1"\n${plugin()}`);
    expect(await api.version()).to.equal("v1.34.1");
    expect(existsSync(folder.at("logins/bin/starts"))).to.equal(false);
  });

  it("tells a plugin of the cluster, with the plugin's own settings", async () => {
    const extension = `{ name: client.authentication.k8s.io/exec, extension: { audience: one } }`;
    const more = `, certificate-authority: ca.pem, extensions: [${extension}]`;
    folder.write("logins/ca.pem", "text");
    const user = plugin()
      .replace("{ ", "{ provideClusterInfo: true, ")
      .replace(/plugin/, "asks");
    folder.write(
      "logins/bin/asks",
      `#!/bin/sh\ncd "$(dirname "$0")" && echo "$KUBERNETES_EXEC_INFO" >info && ./plugin\n`,
      0o755,
    );
    await open(user, more);
    const info = JSON.parse(readFileSync(folder.at("logins/bin/info"), "utf8")) as JsonObject;
    const told = objectAt(info, "spec", "cluster");
    expect(told["config"]).to.deep.equal({ audience: "one" });
    expect(told["certificate-authority-data"]).to.equal(Buffer.from("text").toString("base64"));
    expect(valueAt(info, "spec", "interactive")).to.be.a("boolean");
  });

  it("says what is wrong with a plugin", async () => {
    const said = (user: string) => open(user).then(() => "", String);
    expect(
      await said("    exec: { command: no-such-plugin, installHint: get it from the intranet }\n"),
    ).to.match(/no-such-plugin doesn't start .*the intranet/);
    folder.write("logins/fails.sh", "#!/bin/sh\nexit 3\n", 0o755);
    expect(await said("    exec: { command: ./fails.sh }\n")).to.contain("failed with code 3");
  });

  it("may be a file, whose token changes", async () => {
    folder.write("logins/token", "1\n");
    const api = await open("    tokenFile: token\n");
    expect(await api.version()).to.equal("v1.34.1");
    folder.write("logins/token", "2\n");
    cluster.token = "2";
    expect(await api.version()).to.equal("v1.34.1");
  });

  it("may act as somebody else", async () => {
    const api = await open("    token: '1'\n    as: boss\n    as-groups: [system:masters]\n");
    expect(await api.version()).to.equal("v1.34.1");
    expect(cluster.groups).to.equal("system:masters");
  });

  it("may act as a member of several groups, each in a header of its own", async () => {
    const api = await open("    token: '1'\n    as: boss\n    as-groups: [a, b, c]\n");
    await api.version();
    // Node joins several headers with a space behind the comma.
    expect(cluster.groups).to.equal("a, b, c");
  });
});
