import { componentType } from "../../../../components/util";
import { commandName } from "../../../lib/args/parse";
import type { Absence } from "../../../lib/frontend/downtimeMonitor";
import type { Forecasts } from "../../../lib/pulumi/state/stackTags";
import { inOneLine } from "../../../lib/terminal/output";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../lib/util/json";
import { enumeratedBriefly } from "../../../lib/util/text";
import type { Plan } from "../plan/plan";
import type { Told } from "../progress/engineEvents";

/**
 * Returns the lines that are printed for each front-end after an update: its Sunstone URL and its pending hypervisors.
 */
export function frontEndLines({ ended: completed }: Told): string[] {
  const components = [...completed.values()].filter(
    ({ type, op }) => type === componentType && op !== "delete",
  );
  return components.flatMap(({ urn, new: state }) => {
    const outputs = objectAt((state?.outputs ?? null) as JsonObject | null);
    const name = urn.split("::").at(-1) ?? "";
    const url = textAt(outputs, "endpoints", "fireedge");
    return [
      url === undefined
        ? undefined
        : `Sunstone of ${name}: ${url} (${commandName} login shows the password)`,
      formatPendingHosts(name, objectsAt(outputs, "hypervisorStates")),
    ].filter((line) => line !== undefined);
  });
}

function formatPendingHosts(frontEnd: string, hosts: readonly JsonObject[]): string | undefined {
  const pending = hosts.filter((host) => !/^(on|dsbl|off)$/.test(textAt(host, "state") ?? ""));
  if (pending.length === 0) return undefined;
  const descriptions = pending.map((host) => {
    const [name = "", state = "not enrolled", error] = ["name", "state", "error"].map((key) =>
      textAt(host, key),
    );
    return `${name} (${error === undefined ? state : inOneLine(error)})`;
  });
  return `Pending hypervisors of ${frontEnd}: ${enumeratedBriefly(descriptions)}. For details, run ${commandName} status.`;
}

/** Returns the downtime of plain restarts, which excludes upgrades and changes to the number of replicas. */
export function plainRestarts(
  downtimes: readonly Absence[],
  { chapters: sections }: Pick<Plan, "chapters">,
): Forecasts {
  const isPlain = ({ name, restarted }: Absence): boolean =>
    restarted &&
    (sections.find(({ frontEnd }) => frontEnd === name)?.sentences ?? []).some(
      ({ code, restart }) => code === "FrontEndRestart" && restart?.work.length === 0,
    );
  return Object.fromEntries(downtimes.filter(isPlain).map(({ name, seconds }) => [name, seconds]));
}

/** Reports each front-end's measured API downtime next to the predicted downtime. */
export function absenceLines(
  downtimes: readonly Absence[],
  { chapters: sections }: Pick<Plan, "chapters">,
  forecasts: Forecasts,
): string[] {
  return downtimes
    .filter(({ restarted }) => restarted)
    .map(({ name, seconds }) => {
      const items = sections.find(({ frontEnd }) => frontEnd === name)?.sentences ?? [];
      const time = items.find(({ restart }) => restart !== undefined)?.restart?.time;
      const planned = time === undefined ? "" : `; the plan estimated about ${time}`;
      return `The API of ${name} was unavailable for ${Math.round(seconds)} s${planned}${formatForecastError(seconds, forecasts[name])}.`;
    });
}

/** Describes how far the forecast of `twin` was off. Returns "" if there was no forecast. */
function formatForecastError(seconds: number, forecast: number | undefined): string {
  if (forecast === undefined) return "";
  const percent = Math.round((100 * Math.abs(forecast - seconds)) / Math.max(seconds, 1));
  const error = percent === 0 ? "" : `, ${percent} % ${forecast > seconds ? "more" : "less"}`;
  return `; \`twin\` predicted ${forecast} s${error}`;
}
