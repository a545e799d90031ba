import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { EngineEvent } from "@pulumi/pulumi/automation";
import { expect } from "chai";
import {
  forwardSignals,
  parseJsonOutput,
  pulumi,
  toPulumiError,
} from "../../../../../../cli/lib/pulumi/cli/runner";
import { anyJson } from "../../../../../../cli/lib/util/shape";
import { useTempDir } from "../../../../../support/util/tempDir";

describe("Pulumi CLI runner", () => {
  const scratch = useTempDir();
  const withPath = (PATH: string) => ({ cwd: scratch.path, env: { PATH } });

  /** Writes a fake `pulumi` script, and returns its directory. */
  function install(name: string, script: string): string {
    return dirname(scratch.write(`${name}/pulumi`, `#!/bin/sh\n${script}\n`, 0o755));
  }

  it("prefers an installed CLI even if npm's comes first on PATH", async () => {
    const npmBin = install("node_modules/.bin", "echo npm");
    const installed = install("bin", 'echo "$@"; echo said >&2; exit 6');
    const ask = (PATH: string) => pulumi.query(["config", "--json"], withPath(PATH));
    expect(await ask(`${npmBin}:${installed}`)).to.deep.equal({
      code: 6,
      stdout: "config --json --non-interactive\n",
      stderr: "said\n",
    });
    expect((await ask(`/nowhere:${npmBin}`)).stdout).to.equal("npm\n");
  });

  it("downloads the CLI only once for concurrent calls", async () => {
    const script = `echo "$1" >>${scratch.resolve("calls")}; [ "$1" != version ] || sleep 0.2`;
    const execOptions = withPath(`${install("node_modules/own", script)}:/usr/bin:/bin`);
    scratch.write("node_modules/own/package.json", '{ "name": "pulumi", "version": "0.0.1" }');
    await Promise.all(["config", "stack"].map((command) => pulumi.query([command], execOptions)));
    const [first, ...others] = readFileSync(scratch.resolve("calls"), "utf8").trim().split("\n");
    expect([first, others.sort()]).to.deep.equal(["version", ["config", "stack"]]);
  });

  it("runs a command in the foreground and returns its exit code", async () => {
    const execOptions = withPath(install("run", 'echo "$PWD $@" >called; exit 7'));
    expect(await pulumi.run(["up", "--yes"], execOptions)).to.equal(7);
    expect(readFileSync(scratch.resolve("called"), "utf8")).to.equal(`${scratch.path} up --yes\n`);
  });

  it("captures the output and streams the events, also with a user-supplied --event-log", async () => {
    // The update truncates the event log of the preview.
    const script = `while [ "$1" != --event-log ]; do shift; done
      printf '{"sequence":1}\\n{"sequ' >"$2"; sleep 0.5; printf 'ence":2}\\n' >>"$2"
      sleep 0.5; printf '{"sequence":3}\\n' >"$2"; echo out; echo err >&2; exit 4`;
    const execOptions = withPath(`${install("events", script)}:${process.env["PATH"] ?? ""}`);
    for (const logFlags of [[], ["--event-log", scratch.resolve("log")]]) {
      const sequences: number[] = [];
      scratch.write("log", '{"sequence":9}\n');
      const onEvent = ({ sequence }: EngineEvent): void => void sequences.push(sequence);
      const { code, output } = await pulumi.observe(["up", ...logFlags], execOptions, {
        onEvent,
        captureOutput: true,
      });
      expect([code, output.split("\n").sort()]).to.deep.equal([4, ["", "err", "out"]]);
      expect(sequences).to.deep.equal([1, 2, 3]);
    }
    expect(readFileSync(scratch.resolve("log"), "utf8")).to.equal('{"sequence":3}\n');
  });

  it("explains how to install a missing CLI", async () => {
    const execOptions = withPath("/nowhere");
    for (const missing of [
      pulumi.query(["version"], execOptions),
      pulumi.run(["up"], execOptions),
    ]) {
      const reason = String(await missing.catch((error: unknown) => error));
      expect(reason).to.match(
        /no pulumi command on PATH; install Pulumi \(https:.*run npm install pulumi here/,
      );
    }
  });

  it("parses JSON that follows the output of the download", () => {
    const stdout = '=== Installing Pulumi ===\n+ done\n{\n  "a": 1\n}\n';
    expect(parseJsonOutput(anyJson, { code: 0, stdout, stderr: "" }, "config")).to.deep.equal({
      a: 1,
    });
  });

  for (const [title, stderr, expected] of [
    ["an error message", "error: getting stack: 500\n", "Pulumi failed: getting stack: 500."],
    ["no output", "", "Pulumi failed: exit code 1."],
    [
      "a download that failed",
      "Downloading pulumi v3.2…\npulumi: fetch failed\n",
      "Pulumi isn't installed, and can't be downloaded (fetch failed); connect to the internet",
    ],
  ] as const) {
    it(`reports a failure with ${title}`, () => {
      expect(toPulumiError({ code: 1, stdout: "", stderr }).message).to.contain(expected);
    });
  }
});

describe("forwardSignals", () => {
  /** Starts a command that logs and survives SIGINT. `interrupt` calls the signal handler that was installed for it. */
  async function start(isDetached: boolean) {
    const script = "trap 'echo INT' INT; echo ready; while :; do sleep 0.05; done";
    const child = spawn("sh", ["-c", script], { stdio: ["ignore", "pipe", "ignore"] });
    const lines: string[] = [];
    child.stdout.setEncoding("utf8").on("data", (text: string) => lines.push(text.trim()));
    await once(child.stdout, "data");
    const before = process.listeners("SIGINT");
    const release = forwardSignals(child, isDetached);
    const [interrupt] = process
      .listeners("SIGINT")
      .filter((listener) => !before.includes(listener));
    release();
    return { child, lines, interrupt: () => interrupt?.("SIGINT") };
  }

  it("forwards signals to a detached command, and kills it on the third", async () => {
    const { child, lines, interrupt } = await start(true);
    for (const count of [1, 2]) {
      interrupt();
      await once(child.stdout, "data");
      expect(lines).to.have.length(1 + count);
    }
    interrupt();
    expect(await once(child, "close")).to.deep.equal([null, "SIGKILL"]);
  });

  it("doesn't forward SIGINT to a command that already gets it from the terminal", async () => {
    const { child, lines, interrupt } = await start(false);
    interrupt();
    child.kill("SIGINT");
    await once(child.stdout, "data");
    child.kill("SIGKILL");
    await once(child, "close");
    expect(lines).to.deep.equal(["ready", "INT"]);
  });
});
