import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect } from "chai";
import { forwardSignals } from "../../../../../../cli/lib/pulumi/cli/forwardSignals";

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
