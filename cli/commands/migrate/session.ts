import { CodedError } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { getDeployedRelease } from "../../lib/kubernetes/frontEnd";
import { getObjectKey } from "../../lib/kubernetes/objects";
import type { Log } from "../../lib/kubernetes/streams";
import { buildCliArguments, ProcessRunner, SubprocessError } from "../../lib/pulumi/cli/subprocess";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/connection";
import { listFrontEndStatefulSets } from "../../lib/pulumi/desiredState";
import type { StackOptions } from "../../lib/pulumi/options";
import { decryptBuildArguments } from "../../lib/pulumi/secrets";
import { ensureImages } from "../../lib/temporary/imageBuilds";
import { requireConfirmation } from "../../lib/terminal/prompt";
import { UsageError } from "../../lib/util/errors";
import { Destination } from "./destination";
import { type MigrationRecord, readRecord } from "./record";
import { ownProgramKey, StackInputs } from "./stackInputs";
import { startStaging } from "./staging";

/** A stack with its cluster and its only front-end, which may not be deployed yet. */
export type Session = Awaited<ReturnType<typeof openSession>>;

export async function openSession(
  options: StackOptions & { readonly yes: boolean },
  context: CommandContext,
) {
  const { stack, cluster, backend: pending } = await openStack(options, context);
  const [backend, [statefulSet, second]] = [await pending, listFrontEndStatefulSets(stack)];
  if (backend?.configuration === undefined || statefulSet === undefined || second !== undefined) {
    throw new UsageError(
      "NoFrontEnd",
      `Stack "${options.stack}" must exist, and have exactly one front-end. Run \`${commandName} migrate inspect SOURCE\`.`,
    );
  }
  const { name, namespace } = getObjectKey(statefulSet);
  const execOptions = { ...context.execOptions, cwd: options.cwd };
  const { log } = context;
  const destination = new Destination(cluster.api, name, namespace, log);
  return {
    options,
    execOptions,
    log,
    stack,
    cluster,
    backend,
    statefulSet,
    destination,
    record: readRecord(backend),
  };
}

/** Returns the record of an inspection whose inputs the program uses. */
export function requireInspection({ record, stack, destination }: Session): MigrationRecord {
  if (record === undefined || record.state === "draft" || record.state === "returned") {
    throw new UsageError(
      "NotInspected",
      `The stack has no current inspection. Run \`${commandName} migrate inspect SOURCE\`.`,
    );
  }
  if (stack.frontEnds?.[destination.name]?.restore?.host === record.id) {
    return record;
  }
  const message = `The front-end doesn't have the \`restore\` that \`migrate inspect\` wrote. In your own program, pass config.requireObject("${ownProgramKey}") as its inputs.`;
  throw new UsageError("NotInspected", message);
}

/** Builds the front-end's image if necessary, and starts the staging pod with it. */
export async function prepareStaging(session: Session, { staging }: MigrationRecord) {
  const { options, execOptions, log, stack, cluster, backend, statefulSet } = session;
  const images = await decryptBuildArguments(stack.images, options, execOptions.env, () =>
    Promise.resolve(backend),
  );
  await ensureImages(
    images,
    [getDeployedRelease(statefulSet).image ?? ""],
    execOptions,
    { log },
    cluster,
  );
  const key = await new StackInputs(backend).readKey();
  if (key === undefined) {
    throw new UsageError(
      "NotInspected",
      "The stack's `restore` has no private key. Run `migrate inspect` again.",
    );
  }
  return startStaging(cluster.api, staging, { statefulSet, key, log });
}

/** Runs another command of this CLI on the stack. */
export async function runCommand(
  { options, execOptions, log }: Session,
  args: readonly string[],
  onLine: Log = log,
): Promise<void> {
  try {
    await new ProcessRunner(execOptions).follow(
      onLine,
      process.execPath,
      ...buildCliArguments(...args, "--stack", options.stack),
    );
  } catch (error) {
    if (!(error instanceof SubprocessError)) throw error;
    const message = `\`${args[0] ?? ""}\` failed, for the reason above. Fix the cause, and run this command again.`;
    throw new CodedError("MigrationFailed", message, { cause: error });
  }
}

export function confirm({ options: { yes, json } }: Session, question: string): Promise<void> {
  const hint = "migrate needs a terminal. Add --yes to run without a prompt.";
  return requireConfirmation(question, hint, { yes, json });
}
