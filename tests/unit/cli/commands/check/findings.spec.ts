import { expect } from "chai";
import { repair } from "../../../../../cli/commands/check/repair";
import { exitCode, forStack, report } from "../../../../../cli/commands/check/report";
import { countsOf, findingsIn, type Severity } from "../../../../../cli/lib/frontend/checkFindings";
import { askIn } from "../../../../../cli/lib/frontend/execRole";
import type { Api } from "../../../../../cli/lib/kubernetes/client";
import type { JsonObject } from "../../../../../cli/lib/util/json";

const pod = { apiVersion: "v1", kind: "Pod", name: "one-0", namespace: "one" };

function finding(severity: Severity, sentence: string, repairs: string[] = []): JsonObject {
  return { id: `${severity} ${sentence}`, severity, sentence, advice: null, repair: repairs };
}

function answer(findings: JsonObject[], notCompared: JsonObject[] = []): JsonObject {
  return { version: 1, machines: 212, hypervisors: 14, seconds: 3.14, findings, notCompared };
}

/** A pod in which each role ends like this. */
function podThat(code: number, out: string, errors: string): Pick<Api, "run"> {
  return {
    run: (_pod, _container, _command, { stdout, stderr }) => {
      stdout.write(out);
      stderr.write(errors);
      return Promise.resolve(code);
    },
  };
}

describe("check", () => {
  it("shows the gravest findings first, each in a line of its own", () => {
    const found = findingsIn(
      answer([
        finding("waste", "7 disks belong to nobody."),
        { ...finding("danger", "web7\nruns twice."), advice: "Stop one." },
        finding("wrong", "shop3 runs.", ["say so"]),
      ]),
    );
    expect(report(found, "my stack").split("\n")).to.deep.equal([
      "212 virtual machines on 14 hypervisors, 3.1 s",
      "",
      "danger   web7 runs twice.",
      "         Stop one.",
      "wrong    shop3 runs.",
      "waste    7 disks belong to nobody.",
      "",
      "npx opennebula-kubernetes check --stack 'my stack' --repair   shows what it would do, and asks for each",
      "",
    ]);
    expect(countsOf(found.findings)).to.equal("1 danger, 1 wrong, 1 waste");
  });

  it("names the stack in each command", () => {
    const advice =
      "`npx opennebula-kubernetes check --repair` or `npx opennebula-kubernetes one onevm show 7`";
    const found = findingsIn(answer([{ ...finding("wrong", "x"), advice }]));
    expect(forStack(found, "my stack").findings[0]?.advice).to.equal(
      "`npx opennebula-kubernetes check --stack 'my stack' --repair` or `npx opennebula-kubernetes one --stack 'my stack' onevm show 7`",
    );
  });

  it("names hypervisors that weren't compared", () => {
    const text = report(findingsIn(answer([], [{ host: "kvm9", reason: "is silent" }])), "dev");
    expect(text).to.contain("Not compared:\n  kvm9: is silent\n\nThe others agree.");
    expect(report(findingsIn(answer([])), "dev")).to.match(/\n\nOpenNebula agrees with them\.\n$/);
  });

  it("shortens long lists", () => {
    const many = Array.from({ length: 60 }, (_, id) => finding("waste", `disk ${id}.`));
    const text = report(findingsIn(answer([...many, finding("lost", "one-981 runs.")])), "dev");
    expect(text).to.contain("waste    and 10 more; --json has all").and.to.contain("one-981");
  });

  for (const [severity, code] of [
    ["danger", 4],
    ["wrong", 3],
    ["lost", 3],
    ["waste", 0],
  ] as const) {
    it(`ends with ${code} for ${severity}`, () => {
      const found = findingsIn(answer([finding(severity, "It is.")]));
      expect(exitCode(found, found.findings)).to.equal(code);
    });
  }

  it("fails if no hypervisor answers", () => {
    const silent = answer([], [{ host: "kvm9", reason: "is silent" }]);
    expect(exitCode(findingsIn({ ...silent, hypervisors: 0 }), [])).to.equal(1);
    expect(exitCode(findingsIn(silent), [])).to.equal(0);
  });

  it("repairs what somebody confirms, and nothing else", async () => {
    const asked: (readonly string[])[] = [];
    const said: string[] = [];
    const found = findingsIn(
      answer([
        finding("danger", "web7 runs twice."),
        finding("wrong", "shop3 runs.", ["have OpenNebula know it"]),
        finding("wrong", "shop4 runs.", ["have OpenNebula know it"]),
        finding("waste", "A disk.", ["move it to a folder with a date"]),
      ]),
    );
    const answers = [true, false, true];
    const ask = (words: readonly string[]): Promise<JsonObject> => {
      asked.push(words);
      const failed = [{ id: "waste A disk.", reason: "it is in use" }];
      return Promise.resolve({ repaired: ["wrong shop3 runs."], failed });
    };
    const confirm = (): Promise<boolean> => Promise.resolve(answers.shift() ?? false);
    const done = await repair(ask, found, confirm, (text) => void said.push(text));
    expect(asked).to.deep.equal([["check", "--repair", "wrong shop3 runs.", "waste A disk."]]);
    expect(done.repaired).to.deep.equal(["wrong shop3 runs."]);
    expect(said.join("")).to.contain("web7 runs twice.\nOnly a person can decide about this.");
    expect(said.join("")).to.contain("         1. move it to a folder with a date\n");
    expect(said.at(-1)).to.equal(
      "\ndone     have OpenNebula know it\nfailed   A disk.\n         it is in use\n",
    );
  });

  it("changes nothing if nobody agrees", async () => {
    const found = findingsIn(answer([finding("wrong", "shop3 runs.", ["say so"])]));
    const ask = (): Promise<JsonObject> => Promise.reject(new Error("nobody has agreed"));
    const said: string[] = [];
    const no = (): Promise<boolean> => Promise.resolve(false);
    await repair(ask, found, no, (text) => void said.push(text));
    expect(said.at(-1)).to.equal("\nNothing was changed.\n");
  });

  it("says that an image of an earlier release can't do it", async () => {
    const errors = "entrypoint: 'check' isn't a role of this image: give one of backup.\n";
    const ask = askIn(podThat(64, "", errors), { name: "one", pod });
    const error: unknown = await ask(["check"]).catch((reason: unknown) => reason);
    expect(String(error)).to.match(/one runs an image of an earlier release.*; build one/);
  });

  it("passes on why the front-end couldn't compare", async () => {
    const ask = askIn(podThat(1, "", "check: waiting\nfailed: oned is silent\n"), {
      ...{ name: "one", pod },
    });
    const error: unknown = await ask(["check"]).catch((reason: unknown) => reason);
    expect(String(error)).to.equal("Error: one couldn't be checked: oned is silent");
  });
});
