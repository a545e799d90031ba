import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { buildIngressSpec } from "../../components/sunstone/routing";
import type { CertificateFiles } from "./authority";
import { freeAddress } from "./listen";
import { Programs } from "./programs";
import type { Scratch } from "./scratch";
import { valueOf } from "./settle";

/** Settings of an entry point, as Traefik's manual writes them, such as `http.tls=true`. */
export type EntryPoint = readonly string[];

/** What leads to a server: the paths that Sunstone's Ingress has. */
async function routes(host: string, server: string, certificate: object): Promise<string> {
  const { rules = [] } = await valueOf(buildIngressSpec("one", host, true, { annotations: {} }));
  const paths = rules.flatMap(({ http }) => http?.paths ?? []);
  const routers = paths.map(({ path = "", pathType }, place) => {
    const way = pathType === "Prefix" ? "PathPrefix" : "Path";
    const rule = `Host(\`${host}\`) && ${way}(\`${path}\`)`;
    return [`path${place}`, { rule, service: "sunstone" }] as const;
  });
  const services = { sunstone: { loadBalancer: { servers: [{ url: `http://${server}` }] } } };
  const http = { routers: Object.fromEntries(routers), services };
  return JSON.stringify({ http, tls: { certificates: [certificate] } });
}

/** Traefik on the loopback interface, which leads to a server as it would by Sunstone's Ingress. */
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
    const file = this.folder.write("routes.yml", await routes(host, server, { certFile, keyFile }));
    // Traefik would ask its makers for a newer version.
    const flags = ["--global.checkNewVersion=false", `--providers.file.filename=${file}`];
    for (const [name, own] of Object.entries({ ...entryPoints, ready: [] })) {
      const address = await freeAddress();
      this.addresses[name] = address;
      flags.push(...[`address=${address}`, ...own].map((each) => `--entryPoints.${name}.${each}`));
    }
    const env = { HOME: this.folder.path, PATH: process.env["PATH"] };
    await this.programs.start("traefik", flags, () => this.leads(host), env);
  }

  private async leads(host: string): Promise<boolean> {
    const asked = get(`http://${this.addresses["ready"] ?? ""}/fireedge`, { headers: { host } });
    const [response] = (await once(asked, "response")) as [IncomingMessage];
    response.resume();
    return response.statusCode === 200;
  }

  stop(): Promise<void> {
    return this.programs.stop();
  }
}
