import type { Place } from "../../../lib/pulumi/cli/runner";
import type { Tools } from "../../../lib/pulumi/commandContext";
import type { RehearsedStack } from "../../../lib/pulumi/desiredState";
import { readOpen, readRestarts } from "../../../lib/pulumi/state/stackTags";
import { inTime } from "../../../lib/util/async";
import { readProject } from "../../../lib/yaml/projectFile";
import type { Subject } from "../context";
import { Told } from "../progress/engineEvents";
import { asksForPassphrase, observed } from "../progress/runWithProgress";
import { optionsForPreview } from "../pulumiFlags";
import { listUnboundClaims } from "../unboundPvcs";
import { canAsk, hiddenAnswer } from "./confirm";
import { declaredIn } from "./desiredFromPreview";
import { isThereAlready } from "./noOpSteps";
import { type Plan, planOf } from "./plan";

/** What a preview has found. */
export interface Previewed {
  /** Pulumi's exit code. */
  readonly code: number;
  readonly plan: Plan;
  /** Undefined if only a rehearsal can tell. */
  readonly declared: RehearsedStack | undefined;
  /** Where Pulumi runs, with the passphrase if somebody has typed it. */
  readonly place: Place;
}

/** Asks the engine what it would do. Changes nothing. */
export async function previewed(
  { request, backend, said, cluster }: Pick<Subject, "request" | "backend" | "said" | "cluster">,
  tools: Tools,
): Promise<Previewed> {
  const { stack } = backend;
  const run = async (place: Place): Promise<Previewed & { readonly isLocked: boolean }> => {
    const told = new Told();
    const options =
      request.command === "preview" ? request.options : optionsForPreview(request.options);
    const args = ["preview", "--stack", stack, ...options];
    const display = request.display === "rows" ? "rows" : "words";
    const lead = "Compares the program with what is deployed";
    const all = { args, place, display, lead, said, isUpdate: false } as const;
    const ended = await observed(all, told, tools);
    const declared = declaredIn(told);
    const isNoted = told.isRefreshed || told.outputs.length > 0;
    const isThere =
      cluster && !isNoted && inTime(isThereAlready(cluster.api, told.steps), 5, false);
    if ((await isThere) === true) told.steps.length = 0;
    const isIdle = told.steps.every(({ op }) => op === "same" || op === "read");
    const own = backend.at(place);
    const [open, restarts] = isIdle ? [] : await Promise.all([readOpen(own), readRestarts(own)]);
    const unbound = cluster && inTime(listUnboundClaims(cluster.api, told.steps), 5, []);
    const known = { restarts, unusedClaims: await unbound };
    const plan = planOf(readProject(place.folder).name, stack, told, open, known);
    return { code: ended.code, plan, declared, place, isLocked: asksForPassphrase(ended) };
  };
  const first = await run(backend.place);
  if (!first.isLocked || !canAsk()) return first;
  const passphrase = await hiddenAnswer(`Passphrase of the secrets of stack "${stack}": `);
  if (passphrase === undefined) return first;
  const { folder, env } = backend.place;
  return run({ folder, env: { ...env, PULUMI_CONFIG_PASSPHRASE: passphrase } });
}
