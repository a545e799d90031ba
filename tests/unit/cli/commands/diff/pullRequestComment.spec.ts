import { expect } from "chai";
import {
  githubDiscussion,
  gitlabDiscussion,
  postComment,
} from "../../../../../cli/commands/diff/pullRequestComment";
import { markerOf } from "../../../../../cli/lib/plan/render/markdown";
import { requestErrorText } from "../../../../../cli/lib/util/errors";
import { by, Forum } from "../../../../support/forum";
import { scratchForEach } from "../../../../support/scratch";

const issue = "/repos/cloud/infrastructure/issues";
const [one, two] = [`${markerOf()}\none`, `${markerOf()}\ntwo`];

describe("the comment of a pull request", () => {
  const folder = scratchForEach();
  let forum: Forum;

  beforeEach(async () => {
    forum = new Forum();
    await forum.start(folder.write("event.json", '{ "pull_request": { "number": 7 } }'));
  });
  afterEach(() => {
    forum.stop();
  });

  const onGitHub = (body: string, more: object = {}): Promise<boolean> =>
    postComment(githubDiscussion({ ...forum.github, ...more }), body);
  const onGitLab = (body: string, more: object = {}): Promise<boolean> =>
    postComment(gitlabDiscussion({ ...forum.gitlab, ...more }), body);

  for (const [title, post, requests] of [
    ["GitHub", onGitHub, [`POST ${issue}/7/comments`, `PATCH ${issue}/comments/2`]],
    [
      "GitLab",
      onGitLab,
      ["POST /projects/5/merge_requests/9/notes", "PUT /projects/5/merge_requests/9/notes/2"],
    ],
  ] as const) {
    it(`is written once on ${title}, edited where it differs, and left alone where it doesn't`, async () => {
      for (const body of [one, one, two]) await post(body);
      expect(forum.requests).to.deep.equal(requests);
      expect(forum.comments.map(({ body }) => body)).to.deep.equal(["looks good", two]);
    });

    it(`is never another user's on ${title}, whatever that begins with`, async () => {
      forum.comments.push({ id: 2, body: one, ...by("maintainer") }, { id: 3, body: one });
      await post(two);
      await post(one);
      expect(forum.requests).to.deep.equal([requests[0], requests[1].replace(/2$/, "4")]);
    });
  }

  it("is another one for each job that compares other stacks", async () => {
    const [dev, prod] = ["--stack dev", "--stack prod"].map((subject) => markerOf(subject));
    for (const text of ["nothing changes", "a host is lost", "a host is lost"]) {
      await onGitHub(`${dev ?? ""}\nnothing changes`);
      await onGitHub(`${prod ?? ""}\n${text}`);
      await onGitHub(one);
    }
    const bodies = forum.comments.map(({ body }) => body).slice(1);
    expect(bodies).to.deep.equal([`${dev}\nnothing changes`, `${prod}\na host is lost`, one]);
    expect(markerOf("a --> b")).to.match(/^<!-- [^->]+-diff [^->]+ -->$/);
  });

  it("is left alone by a run that ends after a newer commit has come", async () => {
    const event = { pull_request: { number: 7, head: { sha: "a1" } } };
    const GITHUB_EVENT_PATH = folder.write("older.json", JSON.stringify(event));
    const older = { GITHUB_EVENT_PATH, CI_COMMIT_SHA: "a1" };
    forum.head = "b2";
    const written = [await onGitHub(one, older), await onGitLab(one, older)];
    expect([written, forum.requests]).to.deep.equal([[false, false], []]);
    forum.head = "a1";
    expect(await onGitHub(one, older)).to.equal(true);
    const merged = { CI_COMMIT_SHA: "c3", CI_MERGE_REQUEST_SOURCE_BRANCH_SHA: "a1" };
    expect(await onGitLab(two, merged)).to.equal(true);
  });

  it("is found behind a hundred others, without GraphQL too", async () => {
    for (let id = 2; id <= 120; id++) forum.comments.push({ id, body: "more" });
    forum.comments.push({ id: 121, body: one, ...by("robot[bot]") });
    await onGitHub(two, { GITHUB_GRAPHQL_URL: "" });
    expect(forum.requests).to.deep.equal([`PATCH ${issue}/comments/121`]);
  });

  it("is in the pipeline's own project where no other is named", async () => {
    await onGitLab(one, { CI_MERGE_REQUEST_PROJECT_ID: undefined });
    expect(forum.requests).to.deep.equal(["POST /projects/6/merge_requests/9/notes"]);
  });

  for (const [status, advice] of [
    [403, "give the token the right to write comments."],
    [422, 'it says: {"message":"no room"}.'],
  ] as const) {
    it(`fails with the platform's own status ${String(status)}, and the advice that fits it`, async () => {
      forum.refuses = status;
      const failure = await onGitHub(one).catch(String);
      expect(failure).to.contain(`GitHub refuses the comment with ${String(status)}`);
      expect(failure).to.contain(advice);
    });
  }

  it("waits where the platform has had too many requests", async () => {
    forum.busy = 2;
    expect(await onGitHub(one)).to.equal(true);
    forum.busy = 9;
    const failure = await onGitHub(two).catch(String);
    expect(failure).to.contain("rate limit").and.not.to.contain("give the token");
  });

  it("names the variable for the certificate of a company's proxy", () => {
    const cause = Object.assign(new Error("unknown issuer"), { code: "SELF_SIGNED_CERT_IN_CHAIN" });
    const text = requestErrorText(new Error("fetch failed", { cause }));
    expect(text).to.match(/^unknown issuer; .* NODE_EXTRA_CA_CERTS$/);
  });

  it("fails in one sentence where the platform can't be reached", async () => {
    forum.stop();
    const failure = await onGitHub(one).catch(String);
    expect(failure).to.match(/GitHub can't be reached at http:.* \(.*ECONNREFUSED.*\); check/);
  });

  it("has no place without a pull request, or without a token", () => {
    const push = folder.write("push.json", '{ "push": {} }');
    for (const GITHUB_EVENT_PATH of [push, "/nowhere"]) {
      const env = { ...forum.github, GITHUB_EVENT_PATH };
      expect(() => githubDiscussion(env)).to.throw("This run isn't for a pull request");
    }
    expect(() => gitlabDiscussion({ CI_PROJECT_ID: "5" })).to.throw(
      "CI_MERGE_REQUEST_IID isn't set",
    );
  });
});
