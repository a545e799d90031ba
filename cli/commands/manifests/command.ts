import * as path from "node:path";
import { flag, cwdOption, option, programOption } from "../../lib/args/commandSpec";
import { formatHelp } from "../../lib/args/help";
import { parseCommandArguments } from "../../lib/args/parse";
import { toStackName } from "../../lib/args/suggestions";
import { evaluateProgram } from "../../lib/evaluate/evaluate";
import { preserveClaimTemplates } from "../../lib/evaluate/manifests/claimTemplates";
import { omitEngineOnlyManifests, writeManifestFiles } from "../../lib/evaluate/manifests/files";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { getSelectedStack, getDefaultStack } from "../../lib/pulumi/selectedStack";
import { getErrorMessage } from "../../lib/util/errors";
import { hasEngine } from "../../lib/util/pulumiBinaries";
import { overview } from "./overview";
import { document, summary } from "./summary";

const declaration = {
  name: "manifests",
  description: `Shows what the program would deploy, and writes its Kubernetes objects as plain YAML, one file each. It needs
neither Pulumi nor a cluster nor Docker.`,
  example: "--stack live",
  options: {
    stack: {
      ...option("NAME", "stack whose configuration counts (default: the selected one)"),
      short: "s",
    },
    out: option("DIR", "folder of the manifests (default: rehearsal/<stack> in the project)"),
    "with-secrets": flag("write the secrets that the stack's configuration holds in the clear"),
    json: flag("print one JSON document instead of the summary"),
    program: programOption,
    cwd: cwdOption,
    verbose: flag("list every resource, output and file"),
    debug: flag("show the trace of an error"),
  },
} as const;

/** Runs the verb `manifests`. */
export async function manifests(
  args: readonly string[],
  tools: CommandContext,
): Promise<CommandResult> {
  const { execOptions, pulumi } = tools;
  const { help, json, verbose, debug, ...given } = parseCommandArguments(
    declaration,
    args,
    execOptions.env,
  );
  if (help) return { text: formatHelp(declaration), code: 0 };
  const cwd = path.resolve(execOptions.cwd, given.cwd ?? ".");
  try {
    // The npm package `pulumi` would download Pulumi only to answer this.
    const selected = (): Promise<string> | string =>
      hasEngine() ? getSelectedStack(pulumi, { ...execOptions, cwd }) : getDefaultStack(cwd);
    const found = await evaluateProgram({
      stack: toStackName(given.stack) ?? (await selected()),
      cwd,
      program: given.program,
      withSecrets: given["with-secrets"],
      traces: debug,
      output: json ? 2 : 1,
    });
    const folder = path.join(found.projectFolder, "rehearsal", found.stack);
    const out = path.resolve(given.out ?? folder);
    const files = preserveClaimTemplates(out, omitEngineOnlyManifests(found.files));
    const rehearsal = { ...found, files };
    writeManifestFiles(out, rehearsal.files);
    // npm takes --verbose for a level of its own log.
    const isLong = verbose || execOptions.env["npm_config_loglevel"] === "verbose";
    const text = json ? document : isLong ? summary : overview;
    return { text: text(rehearsal, out), code: 0 };
  } catch (error) {
    // The same exit code for wrong settings and for a program that fails.
    throw new Error(getErrorMessage(error), { cause: error });
  }
}
