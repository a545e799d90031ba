import { generateKeyPairSync, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { findFreeLoopbackAddress } from "../servers/fakeHttpServer";
import { ServerProcesses } from "../servers/serverProcesses";
import { runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";

/** The commands that a control plane needs on PATH. */
export const controlPlaneCommands = ["etcd", "kube-apiserver", "kube-controller-manager", "curl"];

const contentTypes: Readonly<Record<string, string>> = {
  apply: "application/apply-patch+yaml",
  merge: "application/merge-patch+json",
};

/** A real Kubernetes control plane on the loopback interface. It has no nodes, so its pods never run. */
export class ControlPlane {
  private readonly programs = new ServerProcesses();
  private readonly directory = createTempDir();
  private readonly token = randomBytes(16).toString("hex");
  private server = "";

  /** Starts etcd, the API server and the given controllers. */
  async start(controllers: readonly string[]): Promise<void> {
    await this.startApiServer(await this.startEtcd());
    const kubeconfig = {
      clusters: [
        { name: "test", cluster: { server: this.server, "insecure-skip-tls-verify": true } },
      ],
      users: [{ name: "test", user: { token: this.token } }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      "current-context": "test",
    };
    const args = [
      `--kubeconfig=${this.writeFile("kubeconfig", JSON.stringify(kubeconfig))}`,
      `--controllers=${controllers.join()}`,
      ...["--secure-port=0", "--leader-elect=false"],
    ];
    await this.programs.start("kube-controller-manager", args, () => true);
  }

  /** Path of a kubeconfig for this control plane. */
  get kubeconfigFile(): string {
    return join(this.directory, "kubeconfig");
  }

  async stop(): Promise<void> {
    await this.programs.stop();
  }

  /** Reads an API path. Rejects with the server's message if the request fails. */
  async get<T>(path: string): Promise<T> {
    return JSON.parse(await this.request(path)) as T;
  }

  /** Patches an object, rejecting unknown fields, and returns what the server stored. */
  async patch<T>(path: string, type: "apply" | "merge", body: object): Promise<T> {
    const args = ["-XPATCH", `-HContent-Type: ${contentTypes[type] ?? ""}`, "--data-binary", "@-"];
    const url = `${path}?fieldManager=test&fieldValidation=Strict`;
    return JSON.parse(await this.request(url, args, JSON.stringify(body))) as T;
  }

  private request(path: string, args: readonly string[] = [], input = ""): Promise<string> {
    const common = ["-sS", "--fail-with-body", "--insecure", "--noproxy", "*"];
    const authorization = `-HAuthorization: Bearer ${this.token}`;
    return runForOutput("curl", [...common, authorization, ...args, this.server + path], { input });
  }

  private async startEtcd(): Promise<string> {
    const [client, peer] = [
      `http://${await findFreeLoopbackAddress()}`,
      `http://${await findFreeLoopbackAddress()}`,
    ];
    const args = [
      `--data-dir=${join(this.directory, "etcd")}`,
      ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
      `--listen-peer-urls=${peer}`,
    ];
    await this.programs.start("etcd", args, async () => (await fetch(`${client}/health`)).ok);
    return client;
  }

  private async startApiServer(etcd: string): Promise<void> {
    const address = await findFreeLoopbackAddress();
    this.server = `https://${address}`;
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const pem = privateKey.export({ type: "sec1", format: "pem" });
    const key = this.writeFile("accounts.key", pem);
    const args = [
      `--etcd-servers=${etcd}`,
      ...["--bind-address=127.0.0.1", `--secure-port=${new URL(this.server).port}`],
      `--cert-dir=${join(this.directory, "certificates")}`,
      `--token-auth-file=${this.writeFile("tokens", `${this.token},admin,1,system:masters\n`)}`,
      // Documentation addresses: without nodes or an endpoint reconciler, nothing connects to them.
      ...["--advertise-address=198.51.100.1", "--endpoint-reconciler-type=none"],
      "--service-cluster-ip-range=198.51.100.0/24",
      "--service-account-issuer=https://test",
      ...[`--service-account-key-file=${key}`, `--service-account-signing-key-file=${key}`],
    ];
    await this.programs.start("kube-apiserver", args, async () => {
      await new Promise((resolve) => setTimeout(resolve, 500));
      return (await this.request("/readyz")) === "ok";
    });
  }

  private writeFile(name: string, content: string): string {
    const path = join(this.directory, name);
    writeFileSync(path, content);
    return path;
  }
}
