import { spawnSync } from "node:child_process";
import { expect } from "chai";
import { runWithReceipt } from "../../../../../cli/lib/kubernetes/receipt";
import { ConnectionLostError } from "../../../../../cli/lib/kubernetes/responses";
import { TextSink } from "../../../../../cli/lib/kubernetes/streams";

/** Runs a command locally, over a connection that delivers the first `limit` bytes of its stderr one by one. */
async function run(args: string[], limit?: number) {
  const errors = new TextSink();
  const code = await runWithReceipt(args, errors, async ([file = "", ...rest], stderr) => {
    const result = spawnSync(file, rest, { input: "input" });
    for (const byte of result.stderr.subarray(0, limit)) stderr.write(Buffer.of(byte));
    await new Promise((resolve) => stderr.end(resolve));
    return result.status ?? -1;
  }).catch((error: unknown) => error);
  return { code, errors: errors.text };
}

describe("runWithReceipt", () => {
  for (const code of [0, 1, 255]) {
    it(`passes on arguments, stdin, stderr and exit code ${code} unchanged`, async () => {
      const script = `exec >&2; cat; printf '\\0%s\\0' "$0"; exit ${code}`;
      expect(await run(["sh", "-c", script, "a '$(b)' *"])).to.deep.equal({
        code,
        errors: "input\0a '$(b)' *\0",
      });
    });
  }

  it("rejects a reported success whose stderr is incomplete", async () => {
    for (const limit of [0, 3, 5, -1]) {
      const { code } = await run(["sh", "-c", "cat >&2"], limit);
      expect(code).to.be.instanceOf(ConnectionLostError);
    }
  });
});
