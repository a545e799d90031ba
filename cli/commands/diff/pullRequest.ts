import * as fs from "node:fs";
import { setTimeout } from "node:timers/promises";
import * as v from "valibot";
import type { CommentLimit } from "../../lib/plan/markdown";
import { UsageError, getRequestErrorMessage } from "../../lib/util/errors";
import { fetchUrl, type Response } from "../../lib/util/http";
import { readJsonResponse, limits } from "../../lib/util/limits";
import { checkShape, matchShape, maybe, maybeString, stringOrEmpty } from "../../lib/util/shape";

/** The API endpoints for the comments of one pull request or merge request. */
export interface CommentThread {
  /** The platform's display name. */
  readonly name: string;
  readonly comments: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Returns the URL of one comment. */
  comment(id: number): string;
  readonly editMethod: "PATCH" | "PUT";
  /** The API request that returns the user to whom the access token belongs. */
  readonly user: { readonly url: string; readonly query?: object };
  readonly limit: CommentLimit;
  /** The compared commit, and the URL at which the platform reports the latest commit. */
  readonly head: { readonly commit: string; readonly url: string };
}

/** Returns the pull request that the current GitHub Actions workflow runs for. */
export function getGitHubThread(env: NodeJS.ProcessEnv): CommentThread {
  const api = env["GITHUB_API_URL"] ?? "";
  const repository = env["GITHUB_REPOSITORY"] ?? "";
  const { number, commit } = readPullRequest(env["GITHUB_EVENT_PATH"]);
  const base = `${api}/repos/${repository}/issues`;
  // Get the token's user via GraphQL, as workflow tokens can't read /user. Gitea and Forgejo have no GraphQL API.
  const graphql = env["GITHUB_GRAPHQL_URL"] ?? "";
  const query = { query: "query { viewer { login } }" };
  const run = `${env["GITHUB_SERVER_URL"] ?? ""}/${repository}/actions/runs/${env["GITHUB_RUN_ID"] ?? ""}`;
  return {
    name: "GitHub",
    comments: `${base}/${number}/comments`,
    comment: (id) => `${base}/comments/${id}`,
    editMethod: "PATCH",
    headers: {
      accept: "application/vnd.github+json",
      authorization: `Bearer ${requireVariable(env, "GITHUB_TOKEN")}`,
    },
    user: graphql === "" ? { url: `${api}/user` } : { url: graphql, query },
    limit: { bytes: 65_000, rest: `[the job summary](${run})` },
    head: { commit, url: `${api}/repos/${repository}/pulls/${number}` },
  };
}

export function getGitLabThread(env: NodeJS.ProcessEnv): CommentThread {
  // Prefer the merge request's project ID, because in a fork's pipeline CI_PROJECT_ID is the fork's ID.
  const project = env["CI_MERGE_REQUEST_PROJECT_ID"] || requireVariable(env, "CI_PROJECT_ID");
  const number = requireVariable(env, "CI_MERGE_REQUEST_IID");
  const api = requireVariable(env, "CI_API_V4_URL");
  const mergeRequest = `${api}/projects/${project}/merge_requests/${number}`;
  const notes = `${mergeRequest}/notes`;
  // A merged results pipeline runs on a merge commit rather than the branch's head.
  const commit = env["CI_MERGE_REQUEST_SOURCE_BRANCH_SHA"] || (env["CI_COMMIT_SHA"] ?? "");
  return {
    name: "GitLab",
    comments: notes,
    comment: (id) => `${notes}/${id}`,
    editMethod: "PUT",
    headers: { "private-token": requireVariable(env, "GITLAB_TOKEN") },
    user: { url: `${api}/user` },
    limit: { bytes: 900_000, rest: `[the job log](${env["CI_JOB_URL"] ?? ""})` },
    head: { commit, url: mergeRequest },
  };
}

function requireVariable(env: NodeJS.ProcessEnv, name: string): string {
  const value = env[name] ?? "";
  if (value !== "") return value;
  throw new UsageError("MissingEnvironmentVariable", `Can't post the comment: ${name} isn't set.`);
}

const commitShape = v.object({ sha: maybeString });
const eventShape = v.object({
  pull_request: v.object({ number: v.number(), head: maybe(commitShape) }),
});

function readPullRequest(file = ""): { readonly number: number; readonly commit: string } {
  const event: unknown = fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, "utf8")) : null;
  const request = matchShape(eventShape, event)?.pull_request;
  if (request !== undefined) return { number: request.number, commit: request.head?.sha ?? "" };
  throw new UsageError(
    "NotAPullRequest",
    "Can't post the comment: this run isn't for a pull request.",
  );
}

/**
 * Creates the comment, or updates the same user's earlier comment with the same first line. Returns false without
 * writing if a newer commit has been pushed, because that commit's run may have commented already.
 */
export async function postComment(thread: CommentThread, body: string): Promise<boolean> {
  const existing = await findExistingComment(thread, body.split("\n", 1)[0] ?? body);
  if (await isOutdated(thread)) return false;
  if (existing === undefined) await sendRequest(thread, "POST", thread.comments, { body });
  else if (existing.body !== body) {
    await sendRequest(thread, thread.editMethod, thread.comment(existing.id), { body });
  }
  return true;
}

// GitHub reports the latest commit as `head.sha`, GitLab as `sha`.
const pullRequestShape = v.object({ head: maybe(commitShape), sha: maybeString });

async function isOutdated(thread: CommentThread): Promise<boolean> {
  const { commit, url } = thread.head;
  if (commit === "") return false;
  // If the request fails, assume that there is no newer commit: some tokens can comment but not read.
  const response = await sendRequest(thread, "GET", url).catch(() => null);
  const request = matchShape(pullRequestShape, response);
  return (request?.head?.sha ?? request?.sha ?? commit) !== commit;
}

const userShape = v.object({ login: maybeString, username: maybeString });
type User = v.InferOutput<typeof userShape>;

const viewerShape = v.object({ data: v.object({ viewer: userShape }) });

const commentShape = v.object({
  id: v.number(),
  body: stringOrEmpty,
  user: maybe(userShape),
  author: maybe(userShape),
});
type Comment = v.InferOutput<typeof commentShape>;

async function findExistingComment(
  thread: CommentThread,
  marker: string,
): Promise<Comment | undefined> {
  let self: string | undefined;
  for (let page = 1; ; page++) {
    const url = `${thread.comments}?per_page=100&page=${page}`;
    const response = await sendRequest(thread, "GET", url);
    const comments = checkShape(v.array(commentShape), response, `the comments on ${thread.name}`);
    for (const comment of comments.filter(({ body }) => body.startsWith(marker))) {
      // Update only a comment by the token's user. Another user could post the marker and later edit the plan.
      self ??= await getTokenUser(thread);
      if (getUserName(comment.user ?? comment.author) === self) return comment;
    }
    if (comments.length < 100) return undefined;
  }
}

async function getTokenUser(thread: CommentThread): Promise<string> {
  const { url, query } = thread.user;
  const response = await sendRequest(thread, query === undefined ? "GET" : "POST", url, query);
  const name = getUserName(
    matchShape(viewerShape, response)?.data.viewer ?? matchShape(userShape, response),
  );
  if (name !== undefined) return name;
  throw new UsageError(
    "UnknownTokenUser",
    `${thread.name} returned no user for the token. Use a user's token.`,
  );
}

// GitHub users have a `login`, GitLab users a `username`.
function getUserName({ login, username }: User = {}): string | undefined {
  return login ?? username;
}

/** Returns the seconds to wait before a retry, or undefined if the request must not be retried. */
function getRetryDelay({ status, headers }: Response, method: string): number | undefined {
  const seconds = Number(headers.get("retry-after") ?? Number.NaN);
  if ([403, 429].includes(status) && seconds <= limits.seconds) return seconds;
  // Don't retry a POST after a server error, because the failed request may still have created the comment.
  return status === 429 || (status >= 500 && method !== "POST") ? 2 : undefined;
}

async function sendRequest(
  { name, headers }: Pick<CommentThread, "name" | "headers">,
  method: string,
  url: string,
  content?: object,
  attempts = 3,
): Promise<unknown> {
  const response = await fetchUrl(url, {
    method,
    headers: { ...headers, "content-type": "application/json" },
    ...(content && { body: JSON.stringify(content) }),
    signal: AbortSignal.timeout(limits.seconds * 1000),
  }).catch((error: unknown) => {
    throw new UsageError(
      "PlatformUnreachable",
      `Can't reach ${name} at ${url} (${getRequestErrorMessage(error)}). Check the job's network access.`,
    );
  });
  if (response.ok) return readJsonResponse(response);
  const delay = getRetryDelay(response, method);
  if (delay !== undefined && attempts > 1) {
    await setTimeout(delay * 1000);
    return sendRequest({ name, headers }, method, url, content, attempts - 1);
  }
  const isForbidden = delay === undefined && [401, 403, 404].includes(response.status);
  const hint = isForbidden
    ? "Grant the token permission to write comments."
    : `Response: ${(await response.text()).slice(0, 200)}`;
  const status = `${response.status} ${response.statusText}`;
  throw new UsageError("CommentRejected", `${name} rejected the comment with ${status}. ${hint}`);
}
