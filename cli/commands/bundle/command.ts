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
import { Failure } from "../../lib/util/errors";
import { sizeText } from "../../lib/util/text";
import type { Contents } from "./contents";
import { writeBundle } from "./write";

const declaration = {
  verb: "bundle",
  does: `Writes all that an installation without internet needs into a folder: images, Pulumi with its plugins, and this
project with its npm packages. docs/getting-started/air-gapped.md says how to use it.`,
  example: "--stack live",
  options: {
    stack: stackOption,
    out: option("DIR", "the folder (default: bundle/<stack>)"),
    json: jsonOption,
  },
  notes: "Exit code: 0 the bundle is complete, 1 there is none, 2 wrong options.",
} as const;

/** Runs the verb `bundle`, and prints each step that takes long. */
export async function bundle(args: readonly string[], tools: Tools): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const out = resolve(
    tools.place.folder,
    options.out ?? join(options.cwd, "bundle", options.stack),
  );
  refuseOtherFiles(out);
  const contents = await writeWhole(out, options, tools);
  if (options.json) return { text: `${JSON.stringify({ out, ...contents }, null, 2)}\n`, code: 0 };
  const sizes = readdirSync(out).map((file) => statSync(join(out, file)).size);
  const size = sizeText(sizes.reduce((sum, one) => sum + one, 0));
  return {
    text: `${out} is complete, ${size}. Carry it to the other side, and run bash install there.\n`,
    code: 0,
  };
}

function refuseOtherFiles(out: string): void {
  if (!hasOtherFiles(out)) return;
  throw new Failure(`${out} has other files; name a new folder with --out.`);
}

/** True if a folder has files that aren't part of a bundle. A new bundle would delete them. */
function hasOtherFiles(folder: string): boolean {
  if (!existsSync(folder)) return false;
  const sums = join(folder, "SHA256SUMS");
  const names = existsSync(sums) ? readFileSync(sums, "utf8").match(/(?<=^\w+ {2}).+$/gm) : null;
  const own = names?.includes("contents") ? ["SHA256SUMS", ...names] : [];
  return readdirSync(folder).some((file) => !own.includes(file));
}

/** Writes a bundle beside its place, and moves it there when it is whole. */
async function writeWhole(
  out: string,
  options: Options,
  { pulumi, place, rehearse, say }: Tools,
): Promise<Contents> {
  const { cwd: project, stack: stackName } = options;
  const stack = await rehearse(options);
  mkdirSync(dirname(out), { recursive: true });
  const folder = mkdtempSync(`${out}.partial-`);
  chmodSync(folder, 0o755);
  const stop = new AbortController();
  const abort = (): void => {
    stop.abort();
  };
  process.once("SIGINT", abort).once("SIGTERM", abort);
  try {
    const own = { folder: project, env: place.env };
    const shell = new Shell(own, stop.signal);
    const request = { folder, project, stackName, stack };
    const contents = await writeBundle(request, { pulumi, place: own }, shell, say);
    stop.signal.throwIfAborted();
    // Packing takes minutes, in which somebody may have put something there.
    refuseOtherFiles(out);
    rmSync(out, { recursive: true, force: true });
    renameSync(folder, out);
    return contents;
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw stop.signal.aborted ? new Error("Interrupted; no bundle was written.") : error;
  } finally {
    process.off("SIGINT", abort).off("SIGTERM", abort);
  }
}
