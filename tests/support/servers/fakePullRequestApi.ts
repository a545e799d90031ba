import type { IncomingMessage, ServerResponse } from "node:http";
import { FakeHttpServer } from "./fakeHttpServer";

interface Comment {
  readonly id: number;
  body: string;
  /** The author in GitHub's format. */
  readonly user?: { readonly login: string };
  /** The author in GitLab's format. */
  readonly author?: { readonly username: string };
}

/** A fake GitHub and GitLab API for the comments of one pull request. */
export class FakePullRequestApi extends FakeHttpServer {
  readonly comments: Comment[] = [{ id: 1, body: "looks good", ...buildAuthor("reviewer") }];
  /** The write requests received so far. */
  readonly requests: string[] = [];
  /** Head commit of the pull request, if the API reports one. */
  head: string | undefined;
  /** HTTP status with which write requests fail. */
  writeErrorStatus: number | undefined;
  /** Number of upcoming requests to reject with a rate limit error. */
  rateLimitedRequests = 0;
  /** Environment variables of a GitHub Actions job and of a GitLab CI job. */
  github: Record<string, string> = {};
  gitlab: Record<string, string> = {};

  protected override handle(
    request: IncomingMessage,
    response: ServerResponse,
    requestBody: string,
  ): void {
    if (this.rateLimitedRequests > 0) {
      this.rateLimitedRequests -= 1;
      response.writeHead(403, { "retry-after": "0" }).end('{"message":"rate limit"}');
      return;
    }
    const result = this.route(request.method ?? "", request.url ?? "", requestBody);
    const status = result === undefined ? (this.writeErrorStatus ?? 422) : 200;
    response.writeHead(status).end(JSON.stringify(result ?? { message: "no room" }));
  }

  private route(method: string, url: string, requestBody: string): unknown {
    const { pathname, searchParams } = new URL(url, "http://forum");
    if (pathname === "/graphql") return { data: { viewer: { login: "robot[bot]" } } };
    if (pathname === "/user") return { username: "robot[bot]" };
    if (/\/(pulls|merge_requests)\/\d+$/.test(pathname)) {
      return { sha: this.head, head: { sha: this.head } };
    }
    if (method === "GET") {
      const end = 100 * Number(searchParams.get("page"));
      return this.comments.slice(end - 100, end);
    }
    this.requests.push(`${method} ${pathname}`);
    const { body } = JSON.parse(requestBody) as { body: string };
    // GitHub's maximum comment length.
    if (this.writeErrorStatus !== undefined || body.length > 65_536) return undefined;
    const id = Number(pathname.split("/").at(-1));
    const found = this.comments.find((comment) => comment.id === id);
    if (found !== undefined && method !== "POST") return Object.assign(found, { body });
    this.comments.push({ id: this.comments.length + 1, body, ...buildAuthor("robot[bot]") });
    return this.comments.at(-1);
  }

  /** Starts the server. `event` is the path of the GitHub event file that identifies the pull request. */
  override async start(event = ""): Promise<string> {
    const address = `http://${await super.start()}`;
    this.github = {
      GITHUB_API_URL: address,
      GITHUB_GRAPHQL_URL: `${address}/graphql`,
      GITHUB_SERVER_URL: "https://github.example",
      GITHUB_REPOSITORY: "cloud/infrastructure",
      GITHUB_RUN_ID: "11",
      GITHUB_EVENT_PATH: event,
      GITHUB_TOKEN: "token",
    };
    this.gitlab = {
      CI_API_V4_URL: address,
      CI_PROJECT_ID: "6",
      CI_MERGE_REQUEST_PROJECT_ID: "5",
      CI_MERGE_REQUEST_IID: "9",
      GITLAB_TOKEN: "token",
    };
    return address;
  }
}

/** Builds the author fields of a comment for both platforms. */
export function buildAuthor(name: string): Pick<Comment, "user" | "author"> {
  return { user: { login: name }, author: { username: name } };
}
