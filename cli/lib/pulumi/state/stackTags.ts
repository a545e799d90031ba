import type { Result } from "../cli/runner";
import type { Backend } from "./backend";

/** Number of sentences in all plans of a stack, and of those that came true. */
export interface PlanRecord {
  readonly announced: number;
  readonly right: number;
}

// The record is in the backend with the state, so that everybody who deploys the stack shares it.
const tag = "opennebula-kubernetes:plans";

/** Reads the sum from the stack's tags; undefined before the first one. */
export async function readRecord(backend: Backend): Promise<PlanRecord | undefined> {
  const { code, stdout } = await backend.ask(["stack", "tag", "get", tag]);
  const [, right, announced] = /^(\d+)\/(\d+)$/m.exec(stdout.trim()) ?? [];
  if (code !== 0 || announced === undefined) return undefined;
  return { right: Number(right), announced: Number(announced) };
}

// Tried on a copy by one person, and deployed by another, perhaps.
const forecastTag = "opennebula-kubernetes:outages";

/** Seconds for which the API was away on copies of front-ends, by the front-ends' names. */
export type Forecasts = Readonly<Record<string, number>>;

/** Notes them for the next update. */
export async function writeForecasts(backend: Backend, forecasts: Forecasts): Promise<void> {
  await backend.ask(["stack", "tag", "set", forecastTag, textOf(forecasts)]);
}

function textOf(forecasts: Forecasts): string {
  return Object.entries(forecasts)
    .map(([name, seconds]) => `${name}=${Math.round(seconds)}`)
    .join(" ");
}

function forecastsIn({ code, stdout }: Result): Forecasts {
  if (code !== 0) return {};
  const found = [...stdout.matchAll(/(?<=^|\s)([a-z0-9-]+)=(\d+)(?=\s|$)/g)];
  return Object.fromEntries(found.map(([, name = "", seconds]) => [name, Number(seconds)]));
}

/** Reads them, and forgets them: they are for one update. */
export async function takeForecasts(backend: Backend): Promise<Forecasts> {
  const found = forecastsIn(await backend.ask(["stack", "tag", "get", forecastTag]));
  if (Object.keys(found).length > 0) await backend.ask(["stack", "tag", "rm", forecastTag]);
  return found;
}

// How long a restart takes depends on the cluster, so the next plan says what the last one took.
const restartTag = "opennebula-kubernetes:restarts";

/** Seconds that the last restarts of front-ends took, by their names. */
export async function readRestarts(backend: Backend): Promise<Forecasts> {
  return forecastsIn(await backend.ask(["stack", "tag", "get", restartTag]));
}

/** Notes them for later plans, beside those of other front-ends. */
export async function noteRestarts(backend: Backend, seconds: Forecasts): Promise<void> {
  if (Object.keys(seconds).length === 0) return;
  const text = textOf({ ...(await readRestarts(backend)), ...seconds });
  await backend.ask(["stack", "tag", "set", restartTag, text]);
}

/** Adds an update's sentences to the sum. */
export async function addToRecord(
  backend: Backend,
  { announced, right }: PlanRecord,
): Promise<void> {
  const former = (await readRecord(backend)) ?? { announced: 0, right: 0 };
  const sum = `${former.right + right}/${former.announced + announced}`;
  await backend.ask(["stack", "tag", "set", tag, sum]);
}

// An update writes the new arguments of a front-end first. The next one no longer sees what an interrupted one has changed.
const openTag = "opennebula-kubernetes:unfinished";
/** The longest value of a tag, in bytes. */
const longestTag = 256;

/** Arguments that an update changes, such as "labels.team", by the front-ends' names. */
export type ChangedArguments = Readonly<Record<string, readonly string[]>>;

/** Notes what an update is about to change. */
export async function noteOpen(backend: Backend, changed: ChangedArguments): Promise<void> {
  const words = Object.entries(changed).flatMap(([name, paths]) =>
    paths.map((path) => `${name}=${path}`),
  );
  const fits = words.filter(
    (_, at) => Buffer.byteLength(words.slice(0, at + 1).join(" ")) <= longestTag,
  );
  if (fits.length > 0) await backend.succeed(["stack", "tag", "set", openTag, fits.join(" ")]);
}

/** What interrupted updates have changed since the last one that ended well. */
export async function readOpen(backend: Backend): Promise<ChangedArguments> {
  const { code, stdout } = await backend.ask(["stack", "tag", "get", openTag]);
  const found: Record<string, string[]> = {};
  for (const [, name = "", path = ""] of stdout.matchAll(/(?<=^|\s)([^\s=]+)=(\S+)/g)) {
    (found[name] ??= []).push(path);
  }
  return code === 0 ? found : {};
}

/** Forgets that, since an update has ended well. */
export async function forgetOpen(backend: Backend): Promise<void> {
  await backend.ask(["stack", "tag", "rm", openTag]);
}

// Where kubectl's settings choose the cluster, the state doesn't name it.
const clusterTag = "opennebula-kubernetes:cluster";

/** A cluster by the number that only it has, and by its address, for people. */
export interface KnownCluster {
  readonly number: string;
  readonly server: string;
}

/** Notes where a stack is deployed. */
export async function noteCluster(
  backend: Backend,
  { number, server }: KnownCluster,
): Promise<void> {
  const text = `${number} ${server}`.slice(0, longestTag);
  await backend.succeed(["stack", "tag", "set", clusterTag, text]);
}

/** Where a stack was deployed last; undefined if only an earlier release has done that. */
export async function readCluster(backend: Backend): Promise<KnownCluster | undefined> {
  const { code, stdout } = await backend.ask(["stack", "tag", "get", clusterTag]);
  const [, number = "", server = ""] = /^(\S+) (\S+)$/m.exec(stdout.trim()) ?? [];
  return code === 0 && number !== "" ? { number, server } : undefined;
}
