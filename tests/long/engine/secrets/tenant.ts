// Collects everything that an ordinary user can read, and searches it for credentials.
import { createDecipheriv, createHmac } from "node:crypto";
import { callAs, callOned, type RpcValue, unescapeXml } from "../../../image/support/xmlRpc";
import { execInPod } from "../../../support/kubernetes/kubectl";
import { buildConsoleScript } from "../../../support/servers/sunstone";
import { postXml } from "../../../support/util/httpClient";
import { runForOutput } from "../../../support/util/runCommand";
import { TempDir, createTempDir } from "../../../support/util/tempDir";
import { listRoutes } from "../../cluster/tenants/requests";
import type { UserCloud } from "../hosts/userCloud";

export const password = "Password-of-alice";

/** The IDs of the first objects of each kind, and the filters "own" and "all". */
const ids = [-2, -1, 0, 1, 2, 3, 100, 101];
/** A route is slow, so it gets only the tenant's first VM, the tenant, and the backup datastore. */
const routeIds = [0, 2, 100];
const readingMethod =
  /^one\.\w+\.(info\w*|monitoring|accounting|showback|config|version|raftstatus|sqlquery)$/;
/** These would call a server on the internet, or end the session. */
const skippedRoute = /zendesk|support|logout/;

/** The user alice, who reaches the cloud over its default TLS. */
export class Tenant {
  private readonly files = new TempDir(createTempDir());

  constructor(
    private readonly cloud: UserCloud,
    private readonly ca: string,
  ) {}

  runIn(container: string, script: string, input?: string): Promise<string> {
    return execInPod({ namespace: this.cloud.namespace, pod: "one-0", container }, script, input);
  }

  call(method: string, ...values: readonly RpcValue[]): Promise<string> {
    const access = { address: this.cloud.address, password, caCertificate: this.ca };
    return callAs("alice", access, method, ...values);
  }

  /** Returns the headers and bodies of the responses. It keeps cookies, as a browser does. */
  request(port: number, paths: readonly string[], ...options: string[]): Promise<string> {
    const jar = `${this.files.path}/cookies`;
    const trust = ["--cacert", this.files.write("ca.crt", this.ca), "--noproxy", "*"];
    const urls = paths.map((path) => `https://${this.cloud.address}:${port}${path}`);
    const args = ["-sig", "-m", "10", "-b", jar, "-c", jar, ...trust, ...options, ...urls];
    return runForOutput("sh", ["-c", 'curl "$@" || true', "curl", ...args], { seconds: 900 });
  }

  logIn(): Promise<string> {
    const body = JSON.stringify({ user: "alice", token: password });
    return this.request(2616, ["/fireedge/api/auth"], "--json", body);
  }

  /** Opens a VM's console, and returns the instruction with the size of its screen. */
  async openConsole(vm: number): Promise<string> {
    await this.logIn();
    const answer = await this.request(2616, [`/fireedge/api/vm/${vm}/guacamole/vnc`]);
    const token = /"data":"([^"]+)"/.exec(answer)?.[1] ?? answer;
    return this.runIn(
      "fireedge",
      `timeout 30 bash <<'SCRIPT'\n${buildConsoleScript(`guacamole?token=${token}`, "4.size")}\nSCRIPT`,
    );
  }

  /** Calls every method and route that reads, and reads the context of a VM. */
  async readEverything(vm: number): Promise<string> {
    await this.logIn();
    const token = await this.runIn("oned", `cat ~/vms/${vm}/token.txt`);
    const context = await this.cloud.guests.read(vm, "TEMPLATE/CONTEXT/DISK_ID");
    return [
      ...(await this.callMethods()),
      await this.request(2616, await this.listPaths("fireedge", "/fireedge/api")),
      await this.request(2474, await this.listPaths("oneflow"), "-u", `alice:${password}`),
      await this.request(
        5030,
        await this.listPaths("onegate"),
        "-H",
        `X-ONEGATE-TOKEN: ${token}`,
        "-H",
        `X-ONEGATE-VMID: ${vm}`,
      ),
      await this.cloud.server.runAsRoot(
        `tr -cd '[:print:]\\n' </var/lib/one/datastores/0/${vm}/disk.${context}`,
      ),
    ].join("\n");
  }

  private async listPaths(server: "fireedge" | "oneflow" | "onegate", prefix = "") {
    const routes = (await listRoutes(this, server)).filter(
      (route) => route.startsWith("get ") && !skippedRoute.test(route),
    );
    const paths = routes.flatMap((route) =>
      routeIds.map((id) =>
        route
          .slice(4)
          .replace(":type", "vnc")
          .replaceAll(/:\w+\??/g, String(id)),
      ),
    );
    return [...new Set(paths)].map((path) => prefix + path);
  }

  private async callMethods(): Promise<string[]> {
    const describe = async (method: string, name = "") => {
      const params = name && `<param><value><string>${name}</string></value></param>`;
      const body = `<methodCall><methodName>system.${method}</methodName><params>${params}</params></methodCall>`;
      const url = `https://${this.cloud.address}:2633/RPC2`;
      const answer = await postXml(url, body, AbortSignal.timeout(10_000), this.ca);
      return answer.match(/(?<=<string>)[^<]+/g) ?? [];
    };
    const answers = [];
    for (const method of (await describe("listMethods")).filter((name) =>
      readingMethod.test(name),
    )) {
      // After the result and the session. An object's `info` also takes "decrypt", which its signature may omit.
      const types = (await describe("methodSignature", method)).slice(2);
      if (!method.includes("pool.")) types.push("boolean");
      for (const id of ids) {
        const values = types.map(
          (type, index) =>
            ({ int: index === 0 ? id : -1, boolean: true })[type] ??
            (index === 0 ? String(id) : ""),
        );
        const all = [`alice:${password}`, ...values];
        const answer = await callOned(this.cloud.address, method, all, 30, this.ca).catch(
          () => undefined,
        );
        answers.push(
          `${method} ${answer?.ok ? "succeeded" : "failed"}`,
          unescapeXml(answer?.value ?? ""),
        );
      }
    }
    return answers;
  }
}

/** Returns the names of the credentials that the text has: in plain, in Base64, or encrypted with a key that it has too. */
export function findCredentials(
  text: string,
  credentials: Readonly<Record<string, string>>,
): string[] {
  const key = /<ONE_KEY><!\[CDATA\[(\w+)/.exec(text)?.[1] ?? "";
  const encoded = [...new Set(text.match(/[\w+/]{12,}=*/g))].map((run) =>
    Buffer.from(run, "base64"),
  );
  const decrypted = encoded.map((bytes) => {
    const cipher = createDecipheriv("aes-256-cbc", Buffer.alloc(32, key), Buffer.alloc(16));
    return cipher.setAutoPadding(false).update(bytes).toString("latin1");
  });
  const readable = [text, ...encoded.map((bytes) => bytes.toString("latin1")), ...decrypted].join(
    "\n",
  );
  // What release 0.1.0 derived from that key. Decryption needs no valid tag.
  const derive = (purpose: string) => createHmac("sha256", key).update(purpose).digest();
  const unsealed = (readable.match(/(?<=sealed:)[\da-f]{58,}/g) ?? []).map((hex) => {
    const bytes = Buffer.from(hex, "hex");
    const cipher = createDecipheriv(
      "aes-256-gcm",
      derive("datastore secrets"),
      bytes.subarray(0, 12),
    );
    return cipher.update(bytes.subarray(28)).toString("latin1");
  });
  const consoles = ids.map((id) => derive(`console ${id}`).toString("base64"));
  const known = [readable, ...unsealed, ...consoles].join("\n");
  return Object.keys(credentials).filter((name) => known.includes(credentials[name] ?? ""));
}
