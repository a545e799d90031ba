import { expect } from "chai";
import {
  addStackToHints,
  formatCheckResult,
  getCheckExitCode,
  repairFindings,
} from "../../../../../cli/commands/consistencyCheck/findings";
import { createEntrypointRunner } from "../../../../../cli/lib/frontend/entrypoint";
import {
  formatFindingCounts,
  parseCheckResult,
  type Severity,
} from "../../../../../cli/lib/frontend/findings";
import type { KubeApi } from "../../../../../cli/lib/kubernetes/client";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { expectRejection } from "../../../../support/mocha/errors";

const pod = { apiVersion: "v1", kind: "Pod", name: "one-0", namespace: "one" };

function buildFinding(severity: Severity, sentence: string, repairs: string[] = []): JsonObject {
  return { id: `${severity} ${sentence}`, severity, sentence, advice: null, repair: repairs };
}

function buildResponse(findings: JsonObject[], notCompared: JsonObject[] = []): JsonObject {
  return { version: 1, machines: 212, hypervisors: 14, seconds: 3.14, findings, notCompared };
}

/** Returns an API stub on which every exec has the given exit code and output. */
function stubExec(code: number, out: string, errors: string): Pick<KubeApi, "run"> {
  return {
    run: (_pod, _container, _command, { stdout, stderr }) => {
      stdout.write(out);
      stderr.write(errors);
      return Promise.resolve(code);
    },
  };
}

describe("check", () => {
  it("lists the most severe findings first, one per line", () => {
    const result = parseCheckResult(
      buildResponse([
        buildFinding("waste", "7 disks belong to nobody."),
        { ...buildFinding("danger", "web7\nruns twice."), advice: "Stop one." },
        buildFinding("wrong", "shop3 runs.", ["say so"]),
      ]),
    );
    expect(formatCheckResult(result, "my stack").split("\n")).to.deep.equal([
      "212 VMs on 14 hosts, 3.1 s",
      "",
      "danger   web7 runs twice.",
      "         Stop one.",
      "wrong    shop3 runs.",
      "waste    7 disks belong to nobody.",
      "",
      "To review and confirm each repair, run: npx opennebula-kubernetes check --stack 'my stack' --repair",
      "",
    ]);
    expect(formatFindingCounts(result.findings)).to.equal("1 danger, 1 wrong, 1 waste");
  });

  it("adds --stack to each command in a hint", () => {
    const advice =
      "`npx opennebula-kubernetes check --repair` or `npx opennebula-kubernetes one onevm show 7`";
    const result = parseCheckResult(buildResponse([{ ...buildFinding("wrong", "x"), advice }]));
    expect(addStackToHints(result, "my stack").findings[0]?.advice).to.equal(
      "`npx opennebula-kubernetes check --stack 'my stack' --repair` or `npx opennebula-kubernetes one --stack 'my stack' onevm show 7`",
    );
  });

  it("lists the hosts that weren't checked", () => {
    const text = formatCheckResult(
      parseCheckResult(buildResponse([], [{ host: "kvm9", reason: "is silent" }])),
      "dev",
    );
    expect(text).to.contain(
      "Not checked:\n  kvm9: is silent\n\nOpenNebula is consistent with the other hosts.",
    );
    expect(formatCheckResult(parseCheckResult(buildResponse([])), "dev")).to.match(
      /\n\nOpenNebula is consistent with its hosts\.\n$/,
    );
  });

  it("truncates long lists", () => {
    const many = Array.from({ length: 60 }, (_, id) => buildFinding("waste", `disk ${id}.`));
    const text = formatCheckResult(
      parseCheckResult(buildResponse([...many, buildFinding("lost", "one-981 runs.")])),
      "dev",
    );
    expect(text)
      .to.contain("waste    and 10 more (use --json to list all)")
      .and.to.contain("one-981");
  });

  for (const [severity, code] of [
    ["danger", 4],
    ["wrong", 3],
    ["lost", 3],
    ["waste", 0],
  ] as const) {
    it(`exits with ${code} for severity ${severity}`, () => {
      const result = parseCheckResult(buildResponse([buildFinding(severity, "It is.")]));
      expect(getCheckExitCode(result, result.findings)).to.equal(code);
    });
  }

  it("exits with 1 if no host responds", () => {
    const unresponsive = buildResponse([], [{ host: "kvm9", reason: "is silent" }]);
    expect(getCheckExitCode(parseCheckResult({ ...unresponsive, hypervisors: 0 }), [])).to.equal(1);
    expect(getCheckExitCode(parseCheckResult(unresponsive), [])).to.equal(0);
  });

  it("repairs only the confirmed findings", async () => {
    const calls: (readonly string[])[] = [];
    const logged: string[] = [];
    const result = parseCheckResult(
      buildResponse([
        buildFinding("danger", "web7 runs twice."),
        buildFinding("wrong", "shop3 runs.", ["have OpenNebula know it"]),
        buildFinding("wrong", "shop4 runs.", ["have OpenNebula know it"]),
        buildFinding("waste", "A disk.", ["move it to a folder with a date"]),
      ]),
    );
    const confirmations = [true, false, true];
    const run = (args: readonly string[]): Promise<JsonObject> => {
      calls.push(args);
      const failed = [{ id: "waste A disk.", reason: "it is in use" }];
      return Promise.resolve({ repaired: ["wrong shop3 runs."], failed });
    };
    const confirm = (): Promise<boolean> => Promise.resolve(confirmations.shift() ?? false);
    const outcome = await repairFindings(run, result, confirm, (text) => void logged.push(text));
    expect(calls).to.deep.equal([["check", "--repair", "wrong shop3 runs.", "waste A disk."]]);
    expect(outcome.repaired).to.deep.equal(["wrong shop3 runs."]);
    expect(logged.join("")).to.contain("web7 runs twice.\nThis finding must be resolved manually.");
    expect(logged.join("")).to.contain("         1. move it to a folder with a date\n");
    expect(logged.at(-1)).to.equal(
      "\ndone     have OpenNebula know it\nfailed   A disk.\n         it is in use\n",
    );
  });

  it("changes nothing if no repair is confirmed", async () => {
    const result = parseCheckResult(
      buildResponse([buildFinding("wrong", "shop3 runs.", ["say so"])]),
    );
    const run = (): Promise<JsonObject> => Promise.reject(new Error("unexpected repair"));
    const logged: string[] = [];
    const decline = (): Promise<boolean> => Promise.resolve(false);
    await repairFindings(run, result, decline, (text) => void logged.push(text));
    expect(logged.at(-1)).to.equal("\nNothing was changed.\n");
  });

  it("reports an image that is too old for the command", async () => {
    const errors = "entrypoint: 'check' isn't a role of this image: give one of backup.\n";
    const run = createEntrypointRunner(stubExec(64, "", errors), { name: "one", pod });
    const error = await expectRejection(run(["check"]), "ImageTooOld");
    expect(error.message).to.match(/Front-end one .*another version.* up first/);
  });

  it("passes on the reason why the command failed in the pod", async () => {
    const api = stubExec(1, "", "check: waiting\nfailed: oned is silent\n");
    const run = createEntrypointRunner(api, { name: "one", pod });
    const error = await expectRejection(run(["check"]), "EntrypointFailed");
    expect(error.message).to.equal("check failed on front-end one: oned is silent");
  });
});
