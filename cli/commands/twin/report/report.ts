import { enumerated, enumeratedBriefly } from "../../../lib/util/text";
import type { Backup } from "../backup/source";
import type { DatabaseUpgrade } from "./databaseLog";

/** Objects of a kind after an upgrade. */
export interface Compared {
  /** Number of those that are what they were. */
  readonly same: number;
  /** The others, each with the reason. */
  readonly others: readonly string[];
}

/** Network of a twin. */
export interface Network {
  /** Its pod has switched the network off. */
  readonly isCutOff: boolean;
  /** If not: two pods have shown that NetworkPolicies close it. */
  readonly isClosed?: boolean;
}

/** State of the copy before the upgrade. */
export interface Start extends Network {
  /** OpenNebula that runs now. */
  readonly version: string;
  readonly backup: Backup;
}

/** Forecast of an upgrade that works. */
export interface Success extends Start {
  readonly next: string;
  /** Seconds for which the API will be away, with one replica. Undefined before the first `up`. */
  readonly outage?: number;
  /** Number of pods of the front-end, if it has several. A twin has one. */
  readonly replicas?: number;
  /** Seconds that the first start takes. */
  readonly firstStart?: number;
  /** Undefined if the database needs no upgrade. */
  readonly database: DatabaseUpgrade | undefined;
  readonly compared: Readonly<Record<string, Compared>>;
  /** Sentences about the user's own drivers. */
  readonly drivers: readonly string[];
  /** Seconds that the rollback takes, or why it fails. */
  readonly wayBack?: number | string;
}

/** Forecast of an upgrade that fails, in sentences. */
export interface Refusal extends Start {
  readonly failure: readonly string[];
}

export type Forecast = Success | Refusal;

const kinds: Readonly<Record<string, readonly [one: string, many: string]>> = {
  vm: ["machine", "machines"],
  vn: ["network", "networks"],
  user: ["user", "users"],
  host: ["hypervisor", "hypervisors"],
  datastore: ["datastore", "datastores"],
  image: ["image", "images"],
  template: ["template", "templates"],
  group: ["group", "groups"],
};

// The others have a sentence only if something is wrong.
const counted = ["vm", "vn", "user"];

/** The forecast as one short text. */
export function forecastText(forecast: Forecast, now = new Date()): string {
  const { version, backup } = forecast;
  const time = timeText(backup.time, now);
  if ("failure" in forecast) {
    return [
      `The upgrade from ${version} fails on the backup of ${time}.`,
      ...forecast.failure,
      "Your front-end runs on, and nothing of it was changed.",
      ...barrierSentences(forecast),
    ].join(" ");
  }
  const { next, database, compared, drivers } = forecast;
  const step = version === next ? `${version} with the new settings` : `${version} → ${next}`;
  return [
    `${step}, tried on the backup of ${time}: ${databaseText(database)}.`,
    ...comparisonSentences(compared),
    ...drivers,
    ...timeSentences(forecast),
    ...barrierSentences(forecast),
  ].join(" ");
}

function timeSentences({ outage, replicas, firstStart, wayBack }: Success): string[] {
  const seconds = (time: number): string => `${Math.max(1, Math.round(time))} s`;
  const more =
    replicas === undefined ? "" : `, and up to a minute longer since it has ${replicas} replicas`;
  return [
    outage === undefined ? [] : [`The API will be away for about ${seconds(outage)}${more}.`],
    firstStart === undefined ? [] : [`The first start takes about ${seconds(firstStart)}.`],
    typeof wayBack === "number" ? [`Rollback tested: ${seconds(wayBack)}.`] : [],
    typeof wayBack === "string" ? [`Rollback fails: ${wayBack}`] : [],
  ].flat();
}

/** The time of day, with the day if it isn't today. */
function timeText(time: string, now: Date): string {
  const [day = "", clock = ""] = time.split("T");
  const today = now.toISOString().startsWith(day);
  return `${today ? "" : `${day} `}${clock.slice(0, 5)} UTC`;
}

function databaseText(database: DatabaseUpgrade | undefined): string {
  if (database === undefined) return "the database stays as it is";
  const { seconds, repaired, left } = database;
  const repairs =
    repaired.length === 0 ? "nothing repaired" : `repaired: ${enumeratedBriefly(repaired)}`;
  const rest = left.length === 0 ? "" : `; not repaired: ${enumeratedBriefly(left)}`;
  return `database ${Math.max(1, Math.round(seconds))} s, ${repairs}${rest}`;
}

function comparisonSentences(compared: Success["compared"]): string[] {
  const numbers = counted.map((kind) => {
    const { same = 0 } = compared[kind] ?? {};
    return `${same} ${nameOf(kind, same)}`;
  });
  const others = Object.entries(compared).flatMap(([kind, { others: list }]) =>
    list.length === 0
      ? []
      : [`${list.length} ${nameOf(kind, list.length)} changed: ${enumeratedBriefly(list)}.`],
  );
  return [`${enumerated(numbers)} are unchanged.`, ...others];
}

function nameOf(kind: string, count: number): string {
  const [one, many] = kinds[kind] ?? [kind, kind];
  return count === 1 ? one : many;
}

function barrierSentences({ isCutOff, isClosed = false }: Start): string[] {
  if (isCutOff) return [];
  const doubt = isClosed ? "" : ", if the cluster enforces those";
  return [
    `The cluster didn't let the twin switch its network off: a NetworkPolicy closed it${doubt}, and it had neither keys nor real drivers.`,
  ];
}
