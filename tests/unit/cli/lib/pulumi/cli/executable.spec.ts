import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect } from "chai";
import { findPulumi } from "../../../../../../cli/lib/pulumi/cli/executable";
import { pulumi } from "../../../../../../cli/lib/pulumi/cli/runner";
import { useTempDir } from "../../../../../support/util/tempDir";

describe("Pulumi from the npm package", () => {
  const scratch = useTempDir();
  const launcher = resolve("node_modules/pulumi/run.js");
  const version = "3.999.0";

  // Like the engine, this script finishes its current step after a signal.
  const engine = `#!/bin/sh
    trap 'sleep 0.2; echo cancelled >ended; exit 8' INT TERM
    touch started; i=0; while [ $i -lt 400 ]; do sleep 0.05; i=$((i + 1)); done`;

  /** Links the real launcher into `directory`, and puts a fake engine where the launcher would download one. */
  function install(directory = "node_modules/.bin") {
    mkdirSync(scratch.resolve(directory), { recursive: true });
    symlinkSync(launcher, scratch.resolve(directory, "pulumi"));
    mkdirSync(scratch.resolve("tools"));
    for (const tool of [process.execPath, "/bin/sleep", "/usr/bin/touch"]) {
      symlinkSync(tool, scratch.resolve("tools", tool.split("/").at(-1) ?? ""));
    }
    const file = scratch.write(`home/versions/${version}/bin/pulumi`, engine, 0o755);
    const PATH = `${scratch.resolve(directory)}:${scratch.resolve("tools")}`;
    return { file, env: { PATH, PULUMI_HOME: scratch.resolve("home"), PULUMI_VERSION: version } };
  }

  async function waitFor(name: string): Promise<void> {
    while (!existsSync(scratch.resolve(name))) await setTimeout(20);
  }

  /** Starts a command, and calls the signal handler that it has added to this process. */
  async function interrupt<T>(signal: NodeJS.Signals, start: () => Promise<T>): Promise<T> {
    const before = process.listeners(signal);
    const result = start();
    await waitFor("started");
    const handlers = process.listeners(signal) as ((signal: string) => void)[];
    for (const handler of handlers) if (!before.includes(handler)) handler(signal);
    return result;
  }

  for (const directory of ["node_modules/.bin", "global/bin"]) {
    it(`resolves to the executable that the launcher in ${directory} starts`, async () => {
      const { file, env } = install(directory);
      scratch.write(`home/versions/${version}/bin/pulumi`, '#!/bin/sh\necho "$0 $PATH"');
      const child = spawn(scratch.resolve(directory, "pulumi"), { env });
      const [output] = (await once(child.stdout.setEncoding("utf8"), "data")) as [string];
      const found = findPulumi(env);
      expect(found.file).to.equal(file);
      expect(output.trim().split(":")[0]).to.equal(`${file} ${dirname(file)}`);
      expect(found.env["PATH"]?.split(":")[0]).to.equal(dirname(file));
    });
  }

  it("is found behind pnpm's shell script, and needs a download for another version", () => {
    const { file, env } = install("unused");
    const PATH = dirname(scratch.write("node_modules/.bin/pulumi", "#!/bin/sh\n", 0o755));
    symlinkSync(dirname(launcher), scratch.resolve("node_modules/pulumi"));
    expect(findPulumi({ ...env, PATH })).to.include({ file, needsDownload: false });
    expect(findPulumi({ ...env, PATH, PULUMI_VERSION: "" })).to.include({ needsDownload: true });
  });

  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    it(`cancels an update on ${signal}, and waits for it to exit`, async () => {
      const execOptions = { cwd: scratch.path, env: install().env };
      const { code } = await interrupt(signal, () =>
        pulumi.observe(["up"], execOptions, { captureOutput: true }),
      );
      expect([code, readFileSync(scratch.resolve("ended"), "utf8")]).to.deep.equal([
        8,
        "cancelled\n",
      ]);
    });
  }

  it("cancels a command in the foreground on SIGTERM", async () => {
    const execOptions = { cwd: scratch.path, env: install().env };
    expect(await interrupt("SIGTERM", () => pulumi.run(["destroy"], execOptions))).to.equal(8);
  });

  it("gets the signal behind a wrapper script that doesn't forward it", async () => {
    const { file, env } = install("unused");
    const wrapper = scratch.write("bin/pulumi", `#!/bin/sh\ntrap : INT\n'${file}'\nexit`, 0o755);
    const PATH = `${dirname(wrapper)}:${scratch.resolve("tools")}`;
    const execOptions = { cwd: scratch.path, env: { ...env, PATH } };
    const { code } = await interrupt("SIGINT", () =>
      pulumi.observe(["up"], execOptions, { captureOutput: true }),
    );
    expect(code).to.equal(8);
  });
});
