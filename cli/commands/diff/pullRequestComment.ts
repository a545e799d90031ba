import * as fs from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { Room } from "../../lib/plan/render/markdown";
import { Failure, requestErrorText } from "../../lib/util/errors";
import { jsonOf, limits } from "../../lib/util/inputLimits";
import { type Json, textAt, valueAt } from "../../lib/util/json";

/** Comments of one pull request or merge request. */
export interface Discussion {
  /** Name of the platform. */
  readonly name: string;
  /** Address of the comments. */
  readonly comments: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Address of one comment. */
  comment(id: number): string;
  readonly editMethod: "PATCH" | "PUT";
  /** Address that names the token's own user. */
  readonly user: { readonly address: string; readonly query?: object };
  /** Length of a comment, and what a shortened one links to. */
  readonly room: Room;
  /** The commit that was compared, and where the platform names the newest one. */
  readonly head: { readonly commit: string; readonly address: string; readonly key: string[] };
}

type Environment = Readonly<Record<string, string | undefined>>;

/** The pull request that a GitHub workflow runs for. */
export function githubDiscussion(environment: Environment): Discussion {
  const api = environment["GITHUB_API_URL"] ?? "";
  const repository = environment["GITHUB_REPOSITORY"] ?? "";
  const { number, commit } = pullRequest(environment["GITHUB_EVENT_PATH"]);
  const base = `${api}/repos/${repository}/issues`;
  // The token of a workflow may not read /user, but GraphQL answers it. Gitea and Forgejo have no GraphQL.
  const graphql = environment["GITHUB_GRAPHQL_URL"] ?? "";
  const query = { query: "query { viewer { login } }" };
  const run = `${environment["GITHUB_SERVER_URL"] ?? ""}/${repository}/actions/runs/${environment["GITHUB_RUN_ID"] ?? ""}`;
  return {
    name: "GitHub",
    comments: `${base}/${String(number)}/comments`,
    comment: (id) => `${base}/comments/${String(id)}`,
    editMethod: "PATCH",
    headers: {
      accept: "application/vnd.github+json",
      authorization: `Bearer ${required(environment, "GITHUB_TOKEN")}`,
    },
    user: graphql === "" ? { address: `${api}/user` } : { address: graphql, query },
    room: { bytes: 65_000, rest: `[the job's summary](${run})` },
    head: { commit, address: `${api}/repos/${repository}/pulls/${number}`, key: ["head", "sha"] },
  };
}

/** The merge request that a GitLab pipeline runs for. */
export function gitlabDiscussion(environment: Environment): Discussion {
  // The pipeline of a fork runs in the fork, and the merge request is in the project that it was forked from.
  const project =
    environment["CI_MERGE_REQUEST_PROJECT_ID"] || required(environment, "CI_PROJECT_ID");
  const number = required(environment, "CI_MERGE_REQUEST_IID");
  const api = required(environment, "CI_API_V4_URL");
  const request = `${api}/projects/${project}/merge_requests/${number}`;
  const notes = `${request}/notes`;
  // A pipeline of merged results runs for another commit than the branch's.
  const commit =
    environment["CI_MERGE_REQUEST_SOURCE_BRANCH_SHA"] || (environment["CI_COMMIT_SHA"] ?? "");
  return {
    name: "GitLab",
    comments: notes,
    comment: (id) => `${notes}/${String(id)}`,
    editMethod: "PUT",
    headers: { "private-token": required(environment, "GITLAB_TOKEN") },
    user: { address: `${api}/user` },
    room: { bytes: 900_000, rest: `[the job's log](${environment["CI_JOB_URL"] ?? ""})` },
    head: { commit, address: request, key: ["sha"] },
  };
}

function required(environment: Environment, name: string): string {
  const value = environment[name] ?? "";
  if (value === "") throw new Failure(`${name} isn't set, so there is nothing to comment on.`);
  return value;
}

function pullRequest(file = ""): { readonly number: number; readonly commit: string } {
  const event = fs.existsSync(file) ? (JSON.parse(fs.readFileSync(file, "utf8")) as Json) : null;
  const number = valueAt(event, "pull_request", "number");
  const commit = textAt(event, "pull_request", "head", "sha") ?? "";
  if (typeof number === "number") return { number, commit };
  throw new Failure("This run isn't for a pull request, so there is nothing to comment on.");
}

/**
 * Writes the comment, or edits the same user's earlier one with the same first line. Answers false where a newer commit has come meanwhile: its run
 * may have written already.
 */
export async function postComment(discussion: Discussion, body: string): Promise<boolean> {
  const own = await ownComment(discussion, body.split("\n", 1)[0] ?? body);
  if (await isOutdated(discussion)) return false;
  if (own === undefined) await request(discussion, "POST", discussion.comments, { body });
  else if (own.body !== body) {
    await request(discussion, discussion.editMethod, discussion.comment(own.id), { body });
  }
  return true;
}

async function isOutdated(discussion: Discussion): Promise<boolean> {
  const { commit, address, key } = discussion.head;
  if (commit === "") return false;
  // A token that may only write comments isn't told.
  const answer = await request(discussion, "GET", address).catch(() => null);
  return (textAt(answer as Json, ...key) ?? commit) !== commit;
}

interface User {
  readonly login?: string;
  readonly username?: string;
}

interface Comment {
  readonly id: number;
  readonly body: string;
  readonly user?: User;
  readonly author?: User;
}

async function ownComment(discussion: Discussion, marker: string): Promise<Comment | undefined> {
  let self: string | undefined;
  for (let page = 1; ; page++) {
    const address = `${discussion.comments}?per_page=100&page=${String(page)}`;
    const comments = (await request(discussion, "GET", address)) as Comment[];
    for (const comment of comments.filter(({ body }) => body.startsWith(marker))) {
      // Other users can write the marker too, and could change their comment later.
      self ??= await ownName(discussion);
      if (nameOf(comment.user ?? comment.author) === self) return comment;
    }
    if (comments.length < 100) return undefined;
  }
}

async function ownName(discussion: Discussion): Promise<string> {
  const { address, query } = discussion.user;
  const answer = await request(discussion, query === undefined ? "GET" : "POST", address, query);
  const name = nameOf((answer as { data?: { viewer?: User } }).data?.viewer ?? (answer as User));
  if (name !== undefined) return name;
  throw new Failure(`${discussion.name} doesn't say whose token this is; use one of a user.`);
}

// A user of GitHub has a login, one of GitLab a username.
function nameOf({ login, username }: User = {}): string | undefined {
  return login ?? username;
}

/** Seconds after which a busy platform may be asked again; undefined if it refuses for another reason. */
function pauseOf({ status, headers }: Response, method: string): number | undefined {
  const seconds = Number(headers.get("retry-after") ?? Number.NaN);
  if ([403, 429].includes(status) && seconds <= limits.seconds) return seconds;
  // It may have written the comment before it failed.
  return status === 429 || (status >= 500 && method !== "POST") ? 2 : undefined;
}

async function request(
  { name, headers }: Pick<Discussion, "name" | "headers">,
  method: string,
  address: string,
  content?: object,
  tries = 3,
): Promise<unknown> {
  const answer = await fetch(address, {
    method,
    headers: { ...headers, "content-type": "application/json" },
    ...(content && { body: JSON.stringify(content) }),
    signal: AbortSignal.timeout(limits.seconds * 1000),
  }).catch((error: unknown) => {
    throw new Failure(
      `${name} can't be reached at ${address} (${requestErrorText(error)}); check the job's network.`,
    );
  });
  if (answer.ok) return jsonOf(answer);
  const pause = pauseOf(answer, method);
  if (pause !== undefined && tries > 1) {
    await setTimeout(pause * 1000);
    return request({ name, headers }, method, address, content, tries - 1);
  }
  const isForbidden = pause === undefined && [401, 403, 404].includes(answer.status);
  const advice = isForbidden
    ? "give the token the right to write comments"
    : `it says: ${(await answer.text()).slice(0, 200)}`;
  throw new Failure(
    `${name} refuses the comment with ${String(answer.status)} ${answer.statusText}; ${advice}.`,
  );
}
