import { componentType } from "../../../../components/util";
import { commandName } from "../../../lib/args/parse";
import type { Absence } from "../../../lib/frontend/downtimeMonitor";
import type { Forecasts } from "../../../lib/pulumi/state/stackTags";
import { inOneLine } from "../../../lib/terminal/output";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../lib/util/json";
import { enumeratedBriefly } from "../../../lib/util/text";
import type { Plan } from "../plan/plan";
import type { Told } from "../progress/engineEvents";

/** What people need to know of each front-end after an update. */
export function frontEndLines({ ended }: Told): string[] {
  const components = [...ended.values()].filter(
    ({ type, op }) => type === componentType && op !== "delete",
  );
  return components.flatMap(({ urn, new: now }) => {
    const outputs = objectAt((now?.outputs ?? null) as JsonObject | null);
    const name = urn.split("::").at(-1) ?? "";
    const address = textAt(outputs, "endpoints", "fireedge");
    return [
      address === undefined
        ? undefined
        : `Sunstone of ${name}: ${address} (${commandName} login shows the password)`,
      hypervisorsLine(name, objectsAt(outputs, "hypervisorStates")),
    ].filter((line) => line !== undefined);
  });
}

function hypervisorsLine(frontEnd: string, hosts: readonly JsonObject[]): string | undefined {
  const waiting = hosts.filter((host) => !/^(on|dsbl|off)$/.test(textAt(host, "state") ?? ""));
  if (waiting.length === 0) return undefined;
  const named = waiting.map((host) => {
    const [name = "", state = "not enrolled", error] = ["name", "state", "error"].map((key) =>
      textAt(host, key),
    );
    return `${name} (${error === undefined ? state : inOneLine(error)})`;
  });
  return `Hypervisors of ${frontEnd} that wait: ${enumeratedBriefly(named)}. ${commandName} status says more.`;
}

/** Seconds of the restarts that were no more than that: no upgrade, and no pod that joined or left. */
export function plainRestarts(
  absences: readonly Absence[],
  { chapters }: Pick<Plan, "chapters">,
): Forecasts {
  const isPlain = ({ name, restarted }: Absence): boolean =>
    restarted &&
    (chapters.find(({ frontEnd }) => frontEnd === name)?.sentences ?? []).some(
      ({ restart }) =>
        restart?.head.startsWith("the front-end restarts") && restart.work.length === 0,
    );
  return Object.fromEntries(absences.filter(isPlain).map(({ name, seconds }) => [name, seconds]));
}

/** How long the API was away, beside what was said before. */
export function absenceLines(
  absences: readonly Absence[],
  { chapters }: Pick<Plan, "chapters">,
  forecasts: Forecasts,
): string[] {
  return absences
    .filter(({ restarted }) => restarted)
    .map(({ name, seconds }) => {
      const sentences = chapters.find(({ frontEnd }) => frontEnd === name)?.sentences ?? [];
      const time = sentences.find(({ restart }) => restart !== undefined)?.restart?.time;
      const said = time === undefined ? "" : `; the plan said about ${time}`;
      return `The API of ${name} was away for ${Math.round(seconds)} s${said}${forecastText(seconds, forecasts[name])}.`;
    });
}

/** By how much a forecast was wrong; "" without one. */
function forecastText(seconds: number, forecast: number | undefined): string {
  if (forecast === undefined) return "";
  const percent = Math.round((100 * Math.abs(forecast - seconds)) / Math.max(seconds, 1));
  const error = percent === 0 ? "" : `, ${percent} % ${forecast > seconds ? "more" : "less"}`;
  return `; \`twin\` had said ${forecast} s${error}`;
}
