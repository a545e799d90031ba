import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { buildIngressSpec } from "../../components/sunstone/routing";
import type { CertificateFiles } from "./authority";
import { freeAddress } from "./listen";
import { Programs } from "./programs";
import type { Scratch } from "./scratch";
import { valueOf } from "./settle";

/** Settings of an entry point in Traefik's CLI syntax, such as `http.tls=true`. */
export type EntryPoint = readonly string[];

/** Builds a Traefik configuration that routes the paths of Sunstone's Ingress to a server. */
async function buildRoutes(host: string, server: string, certificate: object): Promise<string> {
  const { rules = [] } = await valueOf(buildIngressSpec("one", host, true, { annotations: {} }));
  const paths = rules.flatMap(({ http }) => http?.paths ?? []);
  const routers = paths.map(({ path = "", pathType }, index) => {
    const matcher = pathType === "Prefix" ? "PathPrefix" : "Path";
    const rule = `Host(\`${host}\`) && ${matcher}(\`${path}\`)`;
    return [`path${index}`, { rule, service: "sunstone" }] as const;
  });
  const services = { sunstone: { loadBalancer: { servers: [{ url: `http://${server}` }] } } };
  const http = { routers: Object.fromEntries(routers), services };
  return JSON.stringify({ http, tls: { certificates: [certificate] } });
}

/** Traefik on the loopback interface, routing to a server as Sunstone's Ingress would. */
export class Traefik {
  /** Addresses of the entry points, by name. */
  readonly addresses: Record<string, string> = {};
  private readonly programs = new Programs();

  constructor(private readonly folder: Scratch) {}

  async start(
    host: string,
    server: string,
    certificate: CertificateFiles,
    entryPoints: Readonly<Record<string, EntryPoint>>,
  ): Promise<void> {
    const certFile = this.folder.write("tls.crt", certificate["tls.crt"]);
    const keyFile = this.folder.write("tls.key", certificate["tls.key"]);
    // JSON is YAML too.
    const file = this.folder.write(
      "routes.yml",
      await buildRoutes(host, server, { certFile, keyFile }),
    );
    // Disable the online update check.
    const flags = ["--global.checkNewVersion=false", `--providers.file.filename=${file}`];
    for (const [name, settings] of Object.entries({ ...entryPoints, ready: [] })) {
      const address = await freeAddress();
      this.addresses[name] = address;
      flags.push(
        ...[`address=${address}`, ...settings].map((setting) => `--entryPoints.${name}.${setting}`),
      );
    }
    const env = { HOME: this.folder.path, PATH: process.env["PATH"] };
    await this.programs.start("traefik", flags, () => this.leads(host), env);
  }

  private async leads(host: string): Promise<boolean> {
    const request = get(`http://${this.addresses["ready"] ?? ""}/fireedge`, { headers: { host } });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    response.resume();
    return response.statusCode === 200;
  }

  stop(): Promise<void> {
    return this.programs.stop();
  }
}
