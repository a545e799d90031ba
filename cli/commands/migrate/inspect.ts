import { randomBytes } from "node:crypto";
import { isAtLeast, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { isFrontEnd } from "../../lib/kubernetes/frontEnd";
import type { CommandContext, CommandResult } from "../../lib/pulumi/commandContext";
import { getRecordedInputs } from "../../lib/pulumi/componentValues";
import { resolveVersion } from "../../lib/pulumi/configuredVersion";
import type { StackOptions } from "../../lib/pulumi/options";
import { type Backend, openOrCreateStack } from "../../lib/pulumi/state/backend";
import { getDeclaredObject } from "../../lib/pulumi/state/deployment";
import { UsageError } from "../../lib/util/errors";
import { formatCount, formatList } from "../../lib/util/format";
import { formatJson } from "../../lib/util/json";
import { readProject } from "../../lib/yaml/project";
import { parseInventory } from "./inventory";
import { planMigration } from "./plan";
import { call } from "./program";
import { type MigrationRecord, readRecord, writeRecord } from "./record";
import { describeKeptInput, formatReport, isBlocking } from "./report";
import { readServer } from "./server";
import { openSource } from "./source";
import { ownProgramKey, StackInputs } from "./stackInputs";

interface InspectOptions extends StackOptions {
  readonly accept?: readonly string[];
  readonly volume?: readonly string[];
}

/** Reads the source, writes the stack's inputs, and reports what happens to everything that the source has. */
export async function inspectSource(
  location: string,
  options: InspectOptions,
  { pulumi, execOptions, log }: CommandContext,
): Promise<CommandResult> {
  const newClaims = parseClaims(options.volume ?? []);
  const { server } = await openSource(location, execOptions);
  log(`Inspecting ${server.place}.`);
  if ((await readServer(server)).fence !== undefined) {
    const message = `A migration has stopped ${server.place}. Finish it with \`migrate cutover\`, or undo it with \`migrate back\`.`;
    throw new UsageError("MigrationInProgress", message);
  }
  const inventory = parseInventory(await call(server, "inspect"));
  const backend = await openOrCreateStack(pulumi, options.stack, {
    ...execOptions,
    cwd: options.cwd,
  });
  const [former, inputs] = [readRecord(backend), new StackInputs(backend)];
  await rejectUsedStack(backend, former, inputs);
  const isSameSource = former?.source === location;
  const choices = {
    version: chooseVersion(inputs, inventory.version, options.cwd),
    accepted: [...new Set([...(isSameSource ? former.accepted : []), ...(options.accept ?? [])])],
    claims: { ...(isSameSource && former.claims), ...newClaims },
  };
  const plan = planMigration(inventory, choices);
  const unknown =
    options.accept?.filter(
      (name) => !plan.findings.some((each) => each.name === name && each.outcome === "accepted"),
    ) ?? [];
  if (unknown.length > 0) {
    throw new UsageError(
      "UnknownFinding",
      `--accept: the report has nothing to accept by the name ${formatList(unknown)}.`,
    );
  }
  const generateName = (): string => `migration-${randomBytes(8).toString("hex")}`;
  const { digest, servers } = plan;
  const record = {
    ...choices,
    id: generateName(),
    staging: former?.staging ?? generateName(),
    source: location,
    servers,
    digest,
  };
  await writeRecord(backend, { ...record, state: "draft" });
  const kept = await inputs.write(plan, { ...record, state: "draft" });
  await writeRecord(backend, { ...record, state: "inspected" });
  const findings = [...plan.findings, ...kept.map(describeKeptInput)];
  const blocking = findings.filter(isBlocking).length;
  const text = options.json
    ? formatJson({ ok: blocking === 0, findings })
    : formatReport(findings) + formatNextSteps(options.stack, inputs, blocking);
  return { text, code: blocking === 0 ? 0 : 1 };
}

function parseClaims(values: readonly string[]): Record<string, string> {
  const entries = values.map((value) => {
    const [, id, claim] = /^(\d+)=([a-z\d][a-z\d.-]*)$/.exec(value) ?? [];
    if (id !== undefined && claim !== undefined) return [String(Number(id)), claim] as const;
    throw new UsageError(
      "InvalidOption",
      `--volume ${value}: specify a datastore's ID and a PVC, such as 100=images.`,
    );
  });
  return Object.fromEntries(entries);
}

// A new `restore` would stop the stack's front-end at the next `up`.
async function rejectUsedStack(
  backend: Backend,
  record: MigrationRecord | undefined,
  inputs: StackInputs,
): Promise<void> {
  const stack = `Stack "${backend.stack}"`;
  if (record?.state === "stopping" || record?.state === "moved") {
    throw new UsageError(
      "StackInUse",
      `${stack} has taken over ${record.source}. Use a new stack, or run \`migrate back\` first.`,
    );
  }
  if (record !== undefined) return;
  const { resources } = (await backend.exportState()).deployment;
  if (resources.some((resource) => isFrontEnd(getDeclaredObject(resource)))) {
    throw new UsageError("StackInUse", `${stack} already has a front-end. Use a new stack.`);
  }
  const planned = inputs.listPlanned();
  if (planned.length === 0) return;
  const message = `${stack} sets ${formatList(planned)}, which the inspection would replace. Use a new stack, and add your entries afterward.`;
  throw new UsageError("StackInUse", message);
}

/** Keeps the source's version unless the user has chosen one, or the component can't run it. */
function chooseVersion(inputs: StackInputs, sourceVersion: string, cwd: string): string {
  const { version } = getRecordedInputs({ inputs: inputs.read() });
  const runnable = isAtLeast(sourceVersion, "7.0") ? sourceVersion : undefined;
  return resolveVersion(version ?? runnable, readProject(cwd));
}

function formatNextSteps(stack: string, { isOwnProgram }: StackInputs, blocking: number): string {
  const program = `Pass them in your program: new OpenNebula("one", config.requireObject("${ownProgramKey}")).`;
  const next =
    blocking > 0
      ? `Resolve ${formatCount(blocking, "blocking finding")}, then run this command again.`
      : `Next, run ${commandName} ${shell`migrate rehearse --stack ${stack}`}.`;
  return `${[`The inputs are in the configuration of stack "${stack}".`, ...(isOwnProgram ? [program] : []), next].join(" ")}\n`;
}
