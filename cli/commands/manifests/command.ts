import * as path from "node:path";
import { toStackName } from "../../lib/args/hints";
import { formatHelp, parseCommandArguments } from "../../lib/args/parser";
import { flag, cwdOption, option, programOption, stackOption } from "../../lib/args/spec";
import { evaluateProgram } from "../../lib/evaluate/evaluation";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { getSelectedStack, getDefaultStack } from "../../lib/pulumi/defaultStack";
import { getErrorMessage } from "../../lib/util/errors";
import { hasEngine } from "../../lib/util/executables";
import { omitEngineOnlyManifests, preserveClaimTemplates, writeManifestFiles } from "./directory";
import { formatEvaluation, formatEvaluationJson, formatOverview } from "./report";

const spec = {
  name: "manifests",
  description: `Show what the program would deploy, and write each Kubernetes object to a YAML file. Needs no Pulumi
engine, cluster or Docker.`,
  example: "--stack live",
  options: {
    stack: stackOption,
    out: option("DIR", "output directory (default: rehearsal/<stack> in the project)"),
    "with-secrets": flag("write the secrets of the stack configuration in plaintext"),
    json: flag("print one JSON document instead of the summary"),
    program: programOption,
    cwd: cwdOption,
    verbose: flag("list every resource, output and file"),
    debug: flag("show stack traces of errors"),
  },
} as const;

export async function runManifests(
  args: readonly string[],
  { execOptions, pulumi }: CommandContext,
): Promise<CommandResult> {
  const options = parseCommandArguments(spec, args);
  if (options.help) return { text: formatHelp(spec), code: 0 };
  const { json, verbose, debug } = options;
  const cwd = path.resolve(execOptions.cwd, options.cwd ?? ".");
  try {
    // Ask Pulumi for the selected stack only if it is installed. Otherwise the npm package would download it.
    const getStack = (): Promise<string> | string =>
      hasEngine() ? getSelectedStack(pulumi, { ...execOptions, cwd }) : getDefaultStack(cwd);
    const evaluation = await evaluateProgram({
      stack: toStackName(options.stack) ?? (await getStack()),
      cwd,
      program: options.program,
      withSecrets: options["with-secrets"],
      traces: debug,
      output: json ? 2 : 1,
    });
    const defaultOut = path.join(evaluation.projectDir, "rehearsal", evaluation.stack);
    const out = path.resolve(options.out ?? defaultOut);
    const files = preserveClaimTemplates(out, omitEngineOnlyManifests(evaluation.files));
    writeManifestFiles(out, files);
    const format = json ? formatEvaluationJson : verbose ? formatEvaluation : formatOverview;
    return { text: format({ ...evaluation, files }, out), code: 0 };
  } catch (error) {
    // Rethrow as a plain error, so that invalid settings and a failing program both exit with 1.
    throw new Error(getErrorMessage(error), { cause: error });
  }
}
