import { checkFields, Problems, timeZoneRule, wholeNumberRule } from "../validation";

/** The inputs that configure the front-end pod. */
interface PodArgs {
  readonly replicas?: number;
  readonly startTimeoutSeconds?: number;
  readonly drainTimeoutSeconds?: number;
  readonly timeZone?: string;
}

/** Resolves the inputs of the pod. The default timeout grows with `replicas`, which start in sequence. */
export function resolvePodArgs(problems: Problems, args: PodArgs) {
  const { replicas = 1, startTimeoutSeconds, drainTimeoutSeconds = 300, timeZone } = args;
  const rules = {
    startTimeoutSeconds: wholeNumberRule("a valid timeout", 60, 86_400, "seconds"),
    drainTimeoutSeconds: wholeNumberRule("a valid timeout", 0, 86_400, "seconds"),
    timeZone: timeZoneRule,
  };
  checkFields(problems, "", { startTimeoutSeconds, drainTimeoutSeconds, timeZone }, rules);
  return {
    startTimeoutSeconds: startTimeoutSeconds ?? 570 + 300 * (replicas - 1),
    drainTimeoutSeconds,
    timeZone,
  };
}
