import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect } from "chai";
import { passSignals } from "../../../../../../cli/lib/pulumi/cli/forwardSignals";

describe("signals for a command that runs", () => {
  /** Starts a command that notes signals and goes on, and returns what this process does at a signal. */
  async function started(isApart: boolean) {
    const script = "trap 'echo INT' INT; echo ready; while :; do sleep 0.05; done";
    const child = spawn("sh", ["-c", script], { stdio: ["ignore", "pipe", "ignore"] });
    const lines: string[] = [];
    child.stdout.setEncoding("utf8").on("data", (text: string) => lines.push(text.trim()));
    await once(child.stdout, "data");
    const before = process.listeners("SIGINT");
    const release = passSignals(child, isApart);
    const [interrupt] = process.listeners("SIGINT").filter((one) => !before.includes(one));
    release();
    return { child, lines, interrupt: () => interrupt?.("SIGINT") };
  }

  it("reach it where no terminal sends them, and the third one ends it", async () => {
    const { child, lines, interrupt } = await started(true);
    for (const count of [1, 2]) {
      interrupt();
      await once(child.stdout, "data");
      expect(lines).to.have.length(1 + count);
    }
    interrupt();
    expect(await once(child, "close")).to.deep.equal([null, "SIGKILL"]);
  });

  it("come once where a terminal sends them to both", async () => {
    const { child, lines, interrupt } = await started(false);
    interrupt();
    child.kill("SIGINT");
    await once(child.stdout, "data");
    child.kill("SIGKILL");
    await once(child, "close");
    expect(lines).to.deep.equal(["ready", "INT"]);
  });
});
