import { once } from "node:events";
import { createServer, get as getHttp, type RequestListener, type Server } from "node:http";
import { get as getHttps } from "node:https";
import type { AddressInfo } from "node:net";
import { closeServer } from "./fakeHttpServer";

export interface Login {
  readonly username: string;
  readonly password: string;
}

/** Logins with characters that shells, URLs, apt, dnf and curl treat specially. Every password contains "canary". */
export const sampleLogins = {
  withoutSpaces: { username: "cu@stomer", password: `canary1'"\\$releasever\${x}#%41:@/ü;\`&\\` },
  withSpaces: { username: "a customer", password: ` canary2 '"\\$basearch $(x) #%41:@/ü ` },
} satisfies Record<string, Login>;

/** Lists the plain, Base64 and percent-encoded forms in which a leaked sample login would appear. */
export function listCanaries(): string[] {
  const encoded = Object.values(sampleLogins).map((login) => encodeLogin(login).slice(0, 24));
  const percentEncoded = Buffer.from("canary").toString("hex").replaceAll(/../g, "%$&");
  return ["canary1", "canary2", percentEncoded, ...encoded];
}

function encodeLogin({ username, password }: Login): string {
  return Buffer.from(`${username}:${password}`).toString("base64");
}

/**
 * Serves another package repository to clients that send the login. Like a repository behind a CDN, it redirects
 * package downloads to a public server on another address.
 */
export class PrivateRepository {
  /** Base URL of the repository that requires the login. */
  url = "";
  /** Base URL of the public server, which has the same files. */
  publicUrl = "";
  /** The requests that the public server has received. */
  readonly publicRequests: { path: string; hasLogin: boolean }[] = [];
  private readonly servers: Server[] = [];

  constructor(
    private readonly upstream: string,
    public login: Login,
  ) {}

  /** Starts both servers. The addresses must differ, because a login belongs to a host name. */
  async start(address = "127.0.0.1", publicAddress = "127.0.0.2"): Promise<this> {
    this.publicUrl = await this.listen(publicAddress, (request, response) => {
      const hasLogin = request.headers.authorization !== undefined;
      this.publicRequests.push({ path: request.url ?? "", hasLogin });
      this.forward(request, response);
    });
    this.url = await this.listen(address, (request, response) => {
      const { url = "", headers } = request;
      if (headers.authorization !== `Basic ${encodeLogin(this.login)}`) {
        response.writeHead(401, { "www-authenticate": 'Basic realm="packages"' }).end();
      } else if (/\.(deb|rpm)$/.test(url)) {
        response.writeHead(302, { location: new URL(url, this.publicUrl).href }).end();
      } else this.forward(request, response);
    });
    return this;
  }

  stop(): void {
    this.servers.forEach(closeServer);
  }

  private async listen(address: string, listener: RequestListener): Promise<string> {
    const server = createServer(listener).listen(0, address);
    this.servers.push(server);
    await once(server, "listening");
    return `http://${address}:${(server.address() as AddressInfo).port}/repo`;
  }

  private readonly forward: RequestListener = ({ url = "" }, response) => {
    const get = this.upstream.startsWith("https:") ? getHttps : getHttp;
    get(this.upstream + url.replace(/^\/repo/, ""), (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    }).on("error", () => response.destroy());
  };
}
