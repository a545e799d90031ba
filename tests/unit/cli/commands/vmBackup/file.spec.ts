import { createHash } from "node:crypto";
import { expect } from "chai";
import type { Role } from "../../../../../cli/commands/vmBackup/execRole";
import { fetchFile } from "../../../../../cli/commands/vmBackup/file";
import { Text } from "../../../../../cli/lib/kubernetes/execStreams";

const content = "user nginx;\n".repeat(1000);
const sum = createHash("sha256").update(content).digest("hex");
const announcement = `sending ${content.length} bytes with the SHA-256 ${sum}\n`;

describe("a file of a virtual machine", () => {
  /** Asks a front-end that gives these answers, one after the other. */
  async function fetched(told: string, ...answers: string[]) {
    const [output, errors] = [new Text(), new Text()];
    const role: Pick<Role, "run"> = {
      run: (_words, stdout, stderr) => {
        stderr.write(told);
        stdout.write(answers.shift() ?? "");
        return Promise.resolve(told === "failed: no\n" ? 1 : 0);
      },
    };
    const words = ["web", "/etc/nginx/nginx.conf"];
    const code = await fetchFile(role, words, { output, errors }, () => Promise.resolve()).catch(
      String,
    );
    return { code, text: output.text, errors: errors.text, left: answers.length };
  }

  it("is asked for again until all of it is here", async () => {
    const { code, text, left } = await fetched(announcement, content.slice(0, 4096), content, "");
    expect([code, text, left]).to.deep.equal([0, content, 1]);
  });

  it("isn't written in part", async () => {
    const { code, text } = await fetched(announcement, "", "user");
    expect(code).to.contain("didn't arrive completely");
    expect(text).to.equal("");
  });

  it("comes from former images, which announce nothing", async () => {
    const { code, text } = await fetched("reading disk 0, 1 GB\n", content);
    expect([code, text]).to.deep.equal([0, content]);
  });

  it("has the role's exit code and reason if there is none", async () => {
    const { code, errors } = await fetched("failed: no\n");
    expect([code, errors]).to.deep.equal([1, "failed: no\n"]);
  });
});
