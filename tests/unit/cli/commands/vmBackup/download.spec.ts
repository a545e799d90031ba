import { createHash } from "node:crypto";
import { expect } from "chai";
import type { VmBackupClient } from "../../../../../cli/commands/vmBackup/client";
import { restoreFile } from "../../../../../cli/commands/vmBackup/download";
import { ConnectionLostError } from "../../../../../cli/lib/kubernetes/responses";
import { TextSink } from "../../../../../cli/lib/kubernetes/streams";

const content = "user nginx;\n".repeat(1000);
const sum = createHash("sha256").update(content).digest("hex");
const checksumLine = `sending ${content.length} bytes with the SHA-256 ${sum}\n`;

describe("restoreFile", () => {
  /** Restores a file from a stub that prints `messages` on stderr and sends one response per attempt. */
  async function restore(messages: string, ...responses: string[]) {
    const [output, errors] = [new TextSink(), new TextSink()];
    const client: Pick<VmBackupClient, "run"> = {
      run: (_args, stdout, stderr) => {
        stderr.write(messages);
        const response = responses.shift() ?? "";
        stdout.write(response);
        if (response === "lost") return Promise.reject(new ConnectionLostError());
        return Promise.resolve(messages === "failed: no\n" ? 1 : 0);
      },
    };
    const args = ["web", "/etc/nginx/nginx.conf"];
    const code = await restoreFile(client, args, { output, errors }, () => Promise.resolve()).catch(
      String,
    );
    return { code, text: output.text, errors: errors.text, left: responses.length };
  }

  it("retries until the file is complete", async () => {
    const { code, text, left } = await restore(checksumLine, content.slice(0, 4096), content, "");
    expect([code, text, left]).to.deep.equal([0, content, 1]);
  });

  it("retries if the connection is lost", async () => {
    expect(await restore(checksumLine, "lost", content)).to.include({ code: 0, text: content });
  });

  it("never writes a partial file", async () => {
    const { code, text } = await restore(checksumLine, "", "user");
    expect(code).to.contain("is incomplete");
    expect(text).to.equal("");
  });

  it("rejects a file without a checksum", async () => {
    const { code, text } = await restore("reading disk 0, 1 GB\n", content);
    expect(code).to.contain("is incomplete");
    expect(text).to.equal("");
  });

  it("passes on the remote exit code and error", async () => {
    const { code, errors } = await restore("failed: no\n");
    expect([code, errors]).to.deep.equal([1, "failed: no\n"]);
  });
});
