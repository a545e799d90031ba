import { expect } from "chai";
import { programEnvironment } from "../../../../../../cli/lib/evaluate/runtime/environment";
import { reasonIn, run } from "../../../../../../cli/lib/evaluate/runtime/runProgram";
import { siteOf } from "../../../../../support/resources";

describe("the reason that a program gives for its end", () => {
  const header = "Running program '/a/index.js' failed with an unhandled exception:\n";
  const problems = "2 problems:\n  - a: ends at 9\n  - b\n  at least one (of 2) at 192.0.2.1:80";
  const cases: Readonly<Record<string, readonly [text: string, reason: string]>> = {
    "without what Pulumi's runner puts around it": [
      `${header}\u001b[31mError: no such luck\u001b[39m\n    at main (/a/index.js:1:1)`,
      "no such luck",
    ],
    "with each of its lines": [`Error: ${problems}\n    at new A (file:///a/b.js:1:2)`, problems],
    "with each of its lines on Windows": [
      `Error: ${problems.replaceAll("\n", "\r\n")}\r\n    at C:\\a\\b.js:1:2\r\n`,
      problems,
    ],
    "before Node's own functions": [`Error: ${problems}\n    at Array.map (<anonymous>)`, problems],
    "of Java's runner": [
      "Running program [PID: 7](/usr/bin/java one.App) failed with an unhandled exception:\n" +
        `com.pulumi.Serializer$SerializationException: ${problems}\n\tat java.base/a.A.b(A.java:1)\nCaused by: more`,
      problems,
    ],
    "of .NET": [
      `System.Exception: ${problems}\n   at One.<>c.<Main>b__0(Int32 a) in /a/Program.cs:line 7`,
      problems,
    ],
    "in one line where a module is missing": [
      "Error: Cannot find module 'a'\nRequire stack:\n- /a/index.js\n    at b (/c:1:1)",
      "Cannot find module 'a'",
    ],
  };

  for (const [title, [text, reason]] of Object.entries(cases)) {
    it(`is the message ${title}`, () => {
      expect(reasonIn(text, false)).to.equal(reason);
    });
  }

  it("has the trace on demand", () => {
    expect(reasonIn("Error: a\n    at main (/a/index.js:1:1)", true)).to.contain("at main (/a/");
  });

  it("names the setting where Node can't read TypeScript", () => {
    const text = 'TypeError: Unknown file extension ".ts" for /a/index.ts\n    at b (/c:1:1)';
    expect(reasonIn(text, false)).to.contain("nodeargs: --import=tsx");
  });
});

describe("a program that is run", () => {
  const node = (script: string, hasMonitor = false) => ({
    ...{ file: process.execPath, args: ["-e", script], hasMonitor },
    env: { TOLD: "this" },
  });

  it("ends with its code, and with its error output, and gets its variables", async () => {
    const ended = await run(node("console.error(process.env.TOLD); process.exit(3)"), siteOf(), 2);
    expect(ended).to.deep.equal({ code: 3, errorOutput: "this\n", findings: undefined });
  });

  it("hears where it is, and tells what it finds, if it has the monitor", async () => {
    const script = `process.once("message", (found) => {
      require("node:fs").writeFileSync(4, require("node:v8").serialize(found));
      process.exit();
    });`;
    const site = siteOf({ key: "k" });
    expect((await run(node(script, true), site, 2)).findings).to.deep.equal(site);
    expect((await run(node("process.exit(3)", true), site, 2)).findings).to.equal(undefined);
  });

  it("names the tool that isn't there", async () => {
    const ended = run({ ...node(""), file: "no-such-tool" }, siteOf(), 2);
    expect(await ended.catch(String)).to.contain("needs no-such-tool, which isn't installed");
  });
});

describe("the environment of a program", () => {
  const ofJob = [
    ...["GITHUB_TOKEN", "GH_TOKEN", "GH_ENTERPRISE_TOKEN", "GITLAB_TOKEN", "CI_JOB_TOKEN"],
    ...["ACTIONS_RUNTIME_TOKEN", "ACTIONS_ID_TOKEN_REQUEST_URL", "ACTIONS_CACHE_URL"],
    ...["CI_JOB_JWT_V2", "CI_REGISTRY_PASSWORD", "CI_REPOSITORY_URL", "GITHUB_ENV", "GITHUB_PATH"],
  ];
  const credentials = [
    ...["NODE_AUTH_TOKEN", "NPM_TOKEN", "npm_config__authtoken", "npm_config__auth"],
    ...["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "ARM_CLIENT_SECRET"],
    ...["AWS_WEB_IDENTITY_TOKEN_FILE", "GOOGLE_APPLICATION_CREDENTIALS", "PULUMI_ACCESS_TOKEN"],
    ...["PULUMI_CONFIG_PASSPHRASE", "VAULT_TOKEN", "DOCKER_AUTH_CONFIG", "SSH_AUTH_SOCK"],
  ];
  const harmless = [
    ...["PATH", "HOME", "CI", "NODE_OPTIONS", "GITHUB_SHA", "GITHUB_REPOSITORY", "CI_COMMIT_SHA"],
    ...["AWS_REGION", "AWS_PROFILE", "KUBECONFIG", "STAGE", "HTTPS_PROXY", "JAVA_HOME", "KEYBOARD"],
  ];
  const given = Object.fromEntries(
    [...ofJob, ...credentials, ...harmless].map((name) => [name, "x"]),
  );

  it("lacks the rights of the job, and nothing else, where the program is the user's own", () => {
    const left = Object.entries(programEnvironment(given));
    expect(left).to.deep.equal([...credentials, ...harmless].map((name) => [name, "x"]));
  });

  it("has no credential for a program that is compared, which may be a stranger's", () => {
    const left = programEnvironment(given, true);
    expect(Object.keys(left)).to.deep.equal([...credentials, ...harmless]);
    expect(Object.keys(left).filter((name) => left[name] === "x")).to.deep.equal(harmless);
  });
});
