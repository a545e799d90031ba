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

export interface Previewed {
  /** Pulumi's exit code. */
  readonly code: number;
  readonly plan: Plan;
  /** Undefined if the desired state requires an offline evaluation. */
  readonly declared: RehearsedStack | undefined;
  /** The options that Pulumi ran with, including the passphrase if the user entered one. */
  readonly place: Place;
}

/** Runs `pulumi preview` and builds the plan. Prompts for the passphrase and retries if Pulumi needs one. */
export async function previewed(
  {
    request: upOptions,
    backend,
    said: printed,
    cluster,
  }: Pick<Subject, "request" | "backend" | "said" | "cluster">,
  context: Tools,
): Promise<Previewed> {
  const { stack } = backend;
  const run = async (execOptions: Place): Promise<Previewed & { readonly isLocked: boolean }> => {
    const events = new Told();
    const options =
      upOptions.command === "preview" ? upOptions.options : optionsForPreview(upOptions.options);
    const args = ["preview", "--stack", stack, ...options];
    const display = upOptions.display === "details" ? "details" : "summary";
    const heading = "Previewing changes";
    const run_ = {
      args,
      place: execOptions,
      display,
      lead: heading,
      said: printed,
      isUpdate: false,
    } as const;
    const result = await observed(run_, events, context);
    const desired = declaredIn(events);
    const changesState = events.isRefreshed || events.outputs.length > 0;
    const isNoOp =
      cluster && !changesState && inTime(isThereAlready(cluster.api, events.steps), 5, false);
    if ((await isNoOp) === true) events.steps.length = 0;
    const isUnchanged = events.steps.every(({ op }) => op === "same" || op === "read");
    const unlocked = backend.at(execOptions);
    const [unfinished, restarts] = isUnchanged
      ? []
      : await Promise.all([readOpen(unlocked), readRestarts(unlocked)]);
    const unbound = cluster && inTime(listUnboundClaims(cluster.api, events.steps), 5, []);
    const clusterFacts = { restarts, unusedClaims: await unbound };
    const plan = planOf(
      readProject(execOptions.folder).name,
      stack,
      events,
      unfinished,
      clusterFacts,
    );
    return {
      code: result.code,
      plan,
      declared: desired,
      place: execOptions,
      isLocked: asksForPassphrase(result),
    };
  };
  const first = await run(backend.place);
  if (!first.isLocked || !canAsk()) return first;
  const passphrase = await hiddenAnswer(`Passphrase for stack "${stack}": `);
  if (passphrase === undefined) return first;
  const { folder: cwd, env } = backend.place;
  return run({ folder: cwd, env: { ...env, PULUMI_CONFIG_PASSPHRASE: passphrase } });
}
