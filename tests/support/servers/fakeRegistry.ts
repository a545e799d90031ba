import type { IncomingMessage, ServerResponse } from "node:http";
import { FakeHttpServer } from "./fakeHttpServer";

/** A fake container registry with a built-in token server. */
export class FakeRegistry extends FakeHttpServer {
  readonly requests: string[] = [];
  /** The authentication scheme that the registry requires. */
  authScheme: "none" | "basic" | "bearer" = "none";
  /** The status code for an authenticated request that starts an upload. */
  uploadStatus = 202;
  /** The Location header of a started upload. Default: a URL on this server. */
  location = "";
  /** The Authorization headers received. */
  readonly authorizations: string[] = [];
  /** The tags and digests that exist. */
  readonly images: string[] = [];

  protected override handle(request: IncomingMessage, response: ServerResponse): void {
    const { method = "", url = "" } = request;
    this.requests.push(`${method} ${url}`);
    if (request.headers.authorization !== undefined) {
      this.authorizations.push(request.headers.authorization);
    }
    if (url.startsWith("/token")) this.issueToken(request, response);
    else if (this.isAuthorized(request)) this.serve(method, url, response);
    else response.writeHead(401, { "www-authenticate": this.challenge }).end();
  }

  private get challenge(): string {
    return this.authScheme === "basic"
      ? 'Basic realm="registry"'
      : `Bearer realm="http://${this.address}/token",service="registry",scope="ignored"`;
  }

  private isAuthorized({ headers: { authorization } }: IncomingMessage): boolean {
    if (this.authScheme === "none") return true;
    return (
      authorization ===
      (this.authScheme === "basic" ? formatBasicAuth("me", "right") : "Bearer a-token")
    );
  }

  private issueToken({ headers }: IncomingMessage, response: ServerResponse): void {
    const isAuthorized = headers.authorization === formatBasicAuth("me", "right");
    response.writeHead(isAuthorized ? 200 : 401).end(JSON.stringify({ token: "a-token" }));
  }

  private serve(method: string, url: string, response: ServerResponse): void {
    if (method === "POST") {
      const location = this.location || `${url}an-upload?state=1`;
      response.writeHead(this.uploadStatus, this.uploadStatus === 202 ? { location } : {}).end();
    } else if (method === "HEAD") {
      response.writeHead(this.images.includes(url.split("/").at(-1) ?? "") ? 200 : 404).end();
    } else response.writeHead(204).end();
  }
}

function formatBasicAuth(username: string, password: string): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
}
