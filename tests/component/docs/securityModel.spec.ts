import { readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import { evaluateProgram } from "../../../cli/lib/evaluate/evaluation";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { runCommand } from "../../support/util/runCommand";
import { useTempDir } from "../../support/util/tempDir";

// Checks the access table in docs/security/security-model.md. The secret handling spec covers what the `view` role
// can't read.
describe("the documented security model", () => {
  const directory = useTempDir();

  it("exposes no credentials to a pull request in the documented workflow", async () => {
    const page = readFileSync(join(projectRoot, "docs/guides/pull-requests.md"), "utf8");
    const [, example = ""] = /```yaml\n(on: pull_request\n.*?)```/s.exec(page) ?? [];
    const workflow = load(example) as {
      permissions: object;
      jobs: { preview: { steps: object[] } };
    };
    expect(workflow.permissions).to.deep.equal({ contents: "read", "pull-requests": "write" });
    expect(workflow.jobs.preview.steps[0]).to.have.nested.property(
      "with.persist-credentials",
      false,
    );
    directory.write("Pulumi.yaml", "name: cloud\nruntime: nodejs\n");
    const program =
      "throw new Error(process.env.GITHUB_TOKEN + process.env.AWS_SECRET_ACCESS_KEY);";
    directory.write("index.js", program);
    symlinkSync(join(projectRoot, "node_modules"), directory.resolve("node_modules"));
    Object.assign(process.env, { GITHUB_TOKEN: "the-token", AWS_SECRET_ACCESS_KEY: "the-key" });
    const failure = await evaluateProgram({ cwd: directory.path, key: "a" }).catch(String);
    expect(failure).to.contain("undefinednot-shown-to-this-program");
  });

  describe("for a holder of the bucket credentials", () => {
    useTools("restic");

    it("keeps backups unreadable without the backup password", async () => {
      const text = "oneadmin's password";
      const restic = (password: string, ...args: string[]) => {
        const env = {
          ...process.env,
          RESTIC_PASSWORD: password,
          RESTIC_CACHE_DIR: directory.resolve("cache"),
        };
        return runCommand("restic", ["-r", directory.resolve("bucket"), ...args], { env });
      };
      await restic("right", "init");
      await restic("right", "backup", directory.write("one_auth", text));
      expect(
        (await restic("right", "dump", "latest", directory.resolve("one_auth"))).stdout,
      ).to.equal(text);
      expect((await restic("wrong", "snapshots")).stderr).to.contain("wrong password");
      const files = readdirSync(directory.resolve("bucket"), {
        recursive: true,
        withFileTypes: true,
      });
      const stored = files.filter((file) => file.isFile());
      for (const { parentPath, name } of stored) {
        expect(readFileSync(join(parentPath, name)).includes(text)).to.equal(false);
      }
    });
  });
});
