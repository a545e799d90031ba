import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { EngineEvent } from "@pulumi/pulumi/automation";
import { expect } from "chai";
import { failureOf, jsonOf, pulumi } from "../../../../../../cli/lib/pulumi/cli/runner";
import { scratchForEach } from "../../../../../support/scratch";

describe("Pulumi's command line", () => {
  const folder = scratchForEach();
  const placeWith = (PATH: string) => ({ folder: folder.path, env: { PATH } });

  /** Puts a command `pulumi` into a folder of PATH. */
  function install(name: string, script: string): string {
    return dirname(folder.write(`${name}/pulumi`, `#!/bin/sh\n${script}\n`, 0o755));
  }

  it("is the installed one, even if npm puts its own in front", async () => {
    const own = install("node_modules/.bin", "echo npm");
    const installed = install("bin", 'echo "$@"; echo said >&2; exit 6');
    const ask = (PATH: string) => pulumi.ask(["config", "--json"], placeWith(PATH));
    expect(await ask(`${own}:${installed}`)).to.deep.equal({
      code: 6,
      stdout: "config --json --non-interactive\n",
      stderr: "said\n",
    });
    expect((await ask(`/nowhere:${own}`)).stdout).to.equal("npm\n");
  });

  it("is fetched by one call only, where npm has to do that", async () => {
    const script = `echo "$1" >>${folder.at("calls")}; [ "$1" != version ] || sleep 0.2`;
    const place = placeWith(`${install("node_modules/own", script)}:/usr/bin:/bin`);
    folder.write("node_modules/own/package.json", '{ "name": "pulumi", "version": "0.0.1" }');
    await Promise.all(["config", "stack"].map((word) => pulumi.ask([word], place)));
    const [first, ...others] = readFileSync(folder.at("calls"), "utf8").trim().split("\n");
    expect([first, others.sort()]).to.deep.equal(["version", ["config", "stack"]]);
  });

  it("runs in the foreground, and gives its exit code", async () => {
    const place = placeWith(install("run", 'echo "$PWD $@" >called; exit 7'));
    expect(await pulumi.run(["up", "--yes"], place)).to.equal(7);
    expect(readFileSync(folder.at("called"), "utf8")).to.equal(`${folder.path} up --yes\n`);
  });

  it("has its rows changed where no terminal shows them", async () => {
    const place = placeWith(install("rows", 'printf "one\\ntwo"; exit 3'));
    const { isTTY } = process.stdout;
    const write = process.stdout.write.bind(process.stdout);
    let text = "";
    const keep = (row: string): boolean => (text += row) !== "";
    Object.assign(process.stdout, { write: keep, isTTY: false });
    try {
      const shout = (row: string): string => row.toUpperCase();
      expect((await pulumi.observe(["up"], place, { shown: shout })).code).to.equal(3);
    } finally {
      Object.assign(process.stdout, { write, isTTY });
    }
    expect(text).to.equal("ONE\nTWO\n");
  });

  it("hides its output and tells its events while it runs, also from a log of the user's", async () => {
    // The update begins the file of the preview anew.
    const script = `while [ "$1" != --event-log ]; do shift; done
      printf '{"sequence":1}\\n{"sequ' >"$2"; sleep 0.5; printf 'ence":2}\\n' >>"$2"
      sleep 0.5; printf '{"sequence":3}\\n' >"$2"; echo out; echo err >&2; exit 4`;
    const place = placeWith(`${install("events", script)}:${process.env["PATH"] ?? ""}`);
    for (const own of [[], ["--event-log", folder.at("log")]]) {
      const heard: number[] = [];
      folder.write("log", '{"sequence":9}\n');
      const hear = ({ sequence }: EngineEvent): void => void heard.push(sequence);
      const { code, output } = await pulumi.observe(["up", ...own], place, {
        hear,
        isHidden: true,
      });
      expect([code, output.split("\n").sort()]).to.deep.equal([4, ["", "err", "out"]]);
      expect(heard).to.deep.equal([1, 2, 3]);
    }
    expect(readFileSync(folder.at("log"), "utf8")).to.equal('{"sequence":3}\n');
  });

  it("may be missing, and how to get it is said", async () => {
    const place = placeWith("/nowhere");
    for (const missing of [pulumi.ask(["version"], place), pulumi.run(["up"], place)]) {
      const reason = String(await missing.catch((error: unknown) => error));
      expect(reason).to.match(
        /no pulumi command on PATH; install Pulumi \(https:.*run npm install pulumi here/,
      );
    }
  });

  it("may print of its own download first", () => {
    const stdout = '=== Installing Pulumi ===\n+ done\n{\n  "a": 1\n}\n';
    expect(jsonOf({ code: 0, stdout, stderr: "" })).to.deep.equal({ a: 1 });
  });

  for (const [title, stderr, sentence] of [
    ["an error", "error: getting stack: 500\n", "Pulumi refuses: getting stack: 500."],
    ["no words", "", "Pulumi refuses: it ended with code 1."],
    [
      "a download that failed",
      "Downloading pulumi v3.2…\npulumi: fetch failed\n",
      "Pulumi isn't installed, and can't be downloaded (fetch failed); connect this machine",
    ],
  ] as const) {
    it(`may fail with ${title}`, () => {
      expect(failureOf({ code: 1, stdout: "", stderr }).message).to.contain(sentence);
    });
  }
});
