import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { option } from "../../lib/args/commandSpec";
import { usageOf } from "../../lib/args/help";
import { Shell } from "../../lib/pulumi/cli/subprocess";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { jsonOption, type Options, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { UsageError } from "../../lib/util/errors";
import { sizeText } from "../../lib/util/text";
import type { Contents } from "./contents";
import { writeBundle } from "./write";

const declaration = {
  name: "bundle",
  description: `Write everything that an air-gapped installation needs to a directory: the images, Pulumi with its plugins, and this
project with its npm packages. See docs/getting-started/air-gapped.md.`,
  example: "--stack live",
  options: {
    stack: stackOption,
    out: option("DIR", "output directory (default: bundle/<stack>)"),
    json: jsonOption,
  },
  notes: "Exit codes: 0 if the bundle is complete, 1 if none was written, 2 for invalid options.",
} as const;

/** Runs the `bundle` command. */
export async function bundle(args: readonly string[], tools: Tools): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const out = resolve(
    tools.place.folder,
    options.out ?? join(options.cwd, "bundle", options.stack),
  );
  checkReplaceable(out);
  const contents = await writeAtomically(out, options, tools);
  if (options.json) return { text: `${JSON.stringify({ out, ...contents }, null, 2)}\n`, code: 0 };
  const sizes = readdirSync(out).map((file) => statSync(join(out, file)).size);
  const size = sizeText(sizes.reduce((sum, bytes) => sum + bytes, 0));
  return {
    text: `Wrote the bundle to ${out} (${size}). Copy it to the air-gapped site, and run \`bash install\` there.\n`,
    code: 0,
  };
}

function checkReplaceable(out: string): void {
  if (!hasOtherFiles(out)) return;
  throw new UsageError(
    "DirectoryNotEmpty",
    `${out} has files that aren't part of a bundle. Choose a new directory with --out.`,
  );
}

/** Returns true if a directory has files that aren't part of a bundle, which replacing it would delete. */
function hasOtherFiles(directory: string): boolean {
  if (!existsSync(directory)) return false;
  const sums = join(directory, "SHA256SUMS");
  const names = existsSync(sums) ? readFileSync(sums, "utf8").match(/(?<=^\w+ {2}).+$/gm) : null;
  const bundleFiles = names?.includes("contents") ? ["SHA256SUMS", ...names] : [];
  return readdirSync(directory).some((file) => !bundleFiles.includes(file));
}

/** Writes the bundle to a temporary sibling directory, and renames it to `out` when it is complete. */
async function writeAtomically(
  out: string,
  options: Options,
  { pulumi, place, rehearse, say }: Tools,
): Promise<Contents> {
  const { cwd: project, stack: stackName } = options;
  const stack = await rehearse(options);
  mkdirSync(dirname(out), { recursive: true });
  const folder = mkdtempSync(`${out}.partial-`);
  chmodSync(folder, 0o755);
  const controller = new AbortController();
  const abort = (): void => {
    controller.abort();
  };
  process.once("SIGINT", abort).once("SIGTERM", abort);
  try {
    const execOptions = { folder: project, env: place.env };
    const shell = new Shell(execOptions, controller.signal);
    const request = { folder, project, stackName, stack };
    const contents = await writeBundle(request, { pulumi, place: execOptions }, shell, say);
    controller.signal.throwIfAborted();
    // Check again, because files may have been added in the minutes that packing takes.
    checkReplaceable(out);
    rmSync(out, { recursive: true, force: true });
    renameSync(folder, out);
    return contents;
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw controller.signal.aborted ? new Error("Interrupted. No bundle was written.") : error;
  } finally {
    process.off("SIGINT", abort).off("SIGTERM", abort);
  }
}
