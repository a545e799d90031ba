import * as v from "valibot";
import { commandName } from "../../lib/args/parser";
import { runEntrypointWithInput } from "../../lib/frontend/entrypoint";
import type { FrontEndPod } from "../../lib/frontend/replicas";
import type { CommandResult } from "../../lib/pulumi/commandContext";
import { readCopySource } from "../../lib/siteRestore/sources";
import { escapeControlCharacters, toSingleLine } from "../../lib/terminal/output";
import { type Prompter, requireConfirmation } from "../../lib/terminal/prompt";
import { formatCount } from "../../lib/util/format";
import { formatJson } from "../../lib/util/json";
import { checkShape, flag, listOf, maybeString, numeric, type Shape } from "../../lib/util/shape";
import { findCronJob, type JobContext, runCronJob } from "./jobs";
import { formatPlan, isBlocked, isMoving, planShape } from "./plan";

export interface FailoverOptions {
  readonly exclude?: readonly string[];
  readonly accept?: readonly string[];
  readonly hard?: boolean;
  readonly cancel?: boolean;
  readonly force?: boolean;
  readonly "dry-run"?: boolean;
  readonly yes?: boolean;
  readonly json?: boolean;
}

export interface FailoverContext extends JobContext {
  /** The stack and the cluster, for messages. */
  readonly site: string;
  /** Returns the present leader, which can change between the steps. */
  readonly findFrontEnd: () => Promise<FrontEndPod>;
  readonly prompter: Prompter;
}

/** How often the VMs are stopped and backed up, because users can create and start VMs until the VMs are locked. */
const maxRounds = 3;

// The results of the steps in docker/caretaker/failover/task.rb. `pending` lists the VMs that lack their last backup.
const messages = listOf(v.string());
const departureShape = v.object({
  failures: messages,
  warnings: messages,
  pending: listOf(numeric),
  needsCopy: flag,
});
const sealShape = v.object({ pending: listOf(numeric), attempt: maybeString });
const verificationShape = v.object({ failures: messages });
const cancellationShape = v.object({ canceled: flag, failures: messages });

/** The result of backing up the VMs. `attempt` is the ID of the failover that has locked them. */
interface BackupOutcome {
  readonly failures: readonly string[];
  readonly warnings: readonly string[];
  readonly attempt?: string;
}

/** Runs or cancels a planned failover. The front-end records the progress, so every step can be repeated. */
export async function runFailover(
  options: FailoverOptions,
  context: FailoverContext,
): Promise<CommandResult> {
  if (options.cancel) return cancel(options, context);
  const { api, site, prompter } = context;
  const frontEnd = await context.findFrontEnd();
  const copies = {
    vmCopy: await readCopySource(api, frontEnd),
    frontEndCopy: await readCopySource(api, frontEnd, "backup-copy"),
  };
  const { exclude, hard } = options;
  // Data that stays behind isn't deleted, so by default the plan only lists it.
  const accept = options.accept?.length ? options.accept : ["image:all", "snapshots:all"];
  const hasImageBackups = (await findCronJob(api, frontEnd, "backup-datastores")) !== undefined;
  const input = { exclude, accept, hard, hasImageBackups, vmCopy: copies.vmCopy };
  const plan = await runStep("plan", planShape, input, context);
  if (!options.json) prompter.log(formatPlan(plan, site));
  if (isBlocked(plan) || options["dry-run"]) {
    return { text: options.json ? formatJson(plan) : "", code: isBlocked(plan) ? 1 : 0 };
  }
  await confirm("Shut down these VMs?", options, prompter);
  const prepared = await prepare(input, context);
  const outcome = prepared.failures.length > 0 ? prepared : await takeLastBackups(input, context);
  let failures = outcome.failures;
  if (failures.length === 0) {
    await replicate(context);
    context.log("Verifying the copies.");
    failures = (await runStep("verify", verificationShape, copies, context)).failures;
  }
  const success = `The copies of the front-end and of ${formatCount(plan.vms.filter(isMoving).length, "VM")} are complete. Now restore the second site with ${commandName} up and vm-backup restore --all.`;
  const failure =
    "The failover is incomplete. Fix the cause and run it again, or undo it with --cancel.";
  const attempt = outcome.attempt ?? null;
  const result = { ...plan, attempt, failures, warnings: outcome.warnings };
  return formatResult(result, options, failures.length === 0 ? success : failure);
}

const failoverTask = "run --failover";

/** Runs every Job once while the VMs run. That leaves only the changes for the downtime, and finds a Job that would fail. */
async function prepare(input: object, context: FailoverContext): Promise<BackupOutcome> {
  const result = await runStep("prepare", departureShape, input, context);
  if (result.failures.length === 0 && result.needsCopy) {
    context.log("Copying the VMs while they run.");
    await runJob("vm-backup", context, failoverTask);
    await replicate(context);
  }
  return result;
}

async function takeLastBackups(input: object, context: FailoverContext): Promise<BackupOutcome> {
  for (let round = 1; ; round++) {
    const stopped = await runStep("stop", departureShape, input, context);
    if (stopped.failures.length > 0) return stopped;
    if (stopped.pending.length > 0) await runJob("vm-backup", context, failoverTask);
    const { pending, attempt } = await runStep("seal", sealShape, {}, context);
    if (pending.length > 0 && round < maxRounds) continue;
    const failures = pending.map(
      (id) => `VM ${id} has no backup of its present disks. See the log of the vm-backup Job`,
    );
    return { failures, warnings: stopped.warnings, attempt };
  }
}

// The front-end's copy comes last, so a second site that sees the failover also finds the VMs' copies.
async function replicate(context: FailoverContext): Promise<void> {
  for (const suffix of ["backup-datastores", "backup", "vm-backup-copy", "backup-copy"]) {
    await runJob(suffix, context);
  }
}

async function cancel(options: FailoverOptions, context: FailoverContext): Promise<CommandResult> {
  const { api, site, prompter } = context;
  const vmCopy = await readCopySource(api, await context.findFrontEnd());
  await confirm(
    `The second site must not run these VMs. Unlock and start the VMs of ${site}?`,
    options,
    prompter,
  );
  const input = { vmCopy, force: options.force };
  const { canceled, failures } = await runStep("cancel", cancellationShape, input, context);
  const success = canceled ? "The failover is canceled." : "There is no failover to cancel.";
  const failure = "The other VMs are released. Fix the cause, and run this command again.";
  return formatResult({ canceled, failures }, options, failures.length === 0 ? success : failure);
}

function confirm(question: string, options: FailoverOptions, prompter: Prompter): Promise<void> {
  const hint = "failover needs a terminal. Add --yes to run without a prompt.";
  return requireConfirmation(question, hint, { ...options, ...prompter });
}

async function runStep<T>(
  step: string,
  shape: Shape<T>,
  input: object,
  { api, findFrontEnd, log }: FailoverContext,
) {
  const onOutput = (text: string) => {
    log(escapeControlCharacters(text.trimEnd()));
  };
  const args = ["failover", step];
  const result = await runEntrypointWithInput(api, await findFrontEnd(), args, input, onOutput);
  return checkShape(shape, result, `the result of the failover's step "${step}"`);
}

/** Does nothing if the CronJob doesn't exist. Only image backups are optional, and the verification finds other gaps. */
async function runJob(suffix: string, context: FailoverContext, task?: string): Promise<void> {
  const cronJob = await findCronJob(context.api, await context.findFrontEnd(), suffix);
  if (cronJob !== undefined) await runCronJob(cronJob, context, task);
}

function formatResult(
  result: {
    readonly failures: readonly string[];
    readonly warnings?: readonly string[];
    readonly [key: string]: unknown;
  },
  { json }: FailoverOptions,
  summary: string,
): CommandResult {
  const ok = result.failures.length === 0;
  const lines = [
    ...(result.warnings ?? []).map(
      (warning) => `Warning: an excluded VM isn't as it was: ${warning}`,
    ),
    ...result.failures.map((failure) => `Failed: ${failure}`),
    summary,
  ].map(toSingleLine);
  return { text: json ? formatJson({ ok, ...result }) : `${lines.join("\n")}\n`, code: ok ? 0 : 1 };
}
