import { shell } from "../../../components/util";
import { flag } from "../../lib/args/commandSpec";
import { usageOf } from "../../lib/args/help";
import { commandName } from "../../lib/args/parse";
import { loginText, openSunstone } from "../../lib/frontend/sunstonePortForward";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import { jsonOption, type Options, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import type { Backend } from "../../lib/pulumi/state/backend";
import { writeForecasts } from "../../lib/pulumi/state/stackTags";
import { readerFor } from "./backup/readerPod";
import type { Twin } from "./clone/clone";
import { provideImages } from "./clone/images";
import { subjectsOf } from "./context";
import { findCopies, removeCopies } from "./findClones";
import { attended, interrupted, type User } from "./interrupt";
import { type Forecast, forecastText } from "./report/report";
import { attemptFor, type Means } from "./upgrade";

const declaration = {
  verb: "twin",
  does: `Tries an upgrade before \`up\` makes it: on a copy of the front-end from its newest backup, whose hypervisors and
virtual machines are simulated. The front-end itself isn't touched, and the copy reaches nothing.`,
  example: "--stack live",
  options: {
    stack: stackOption,
    keep: flag("keep the upgraded copy, and open a connection to its Sunstone"),
    delete: flag("delete the copies of this stack, also those of others who run this command now"),
    json: jsonOption,
  },
  notes: "Exit code: 0 the upgrade works, 1 it fails or can't be tried, 2 wrong options.",
} as const;

type Forecasts = Readonly<Record<string, Forecast>>;

/** Runs the verb `twin`. */
export async function twin(args: readonly string[], tools: Tools): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const { stack, backend, cluster } = await openStack(options, tools);
  const { api } = cluster;
  if (options.delete) return { text: await removeCopies(api, stack), code: 0 };
  const subjects = await subjectsOf(api, stack);
  // An account may make namespaces, and not list them.
  const [other] = await findCopies(api, stack).catch(() => []);
  if (other !== undefined) {
    tools.say(`${other.name} belongs to another run, which was interrupted or still goes on.`);
  }
  const place = { folder: options.cwd, env: tools.place.env };
  await attended(tools.say, (user) => provideImages(stack, subjects, place, user, cluster));
  tools.say(`Stack "${options.stack}": makes a copy in ${cluster.name}.`);
  const forecasts: Record<string, Forecast> = {};
  const copies: Twin[] = [];
  for (const subject of subjects) {
    const means: Means = {
      ...{ api, keeps: options.keep },
      readerFor: (namespace) => readerFor(subject, namespace, options, backend),
    };
    const { forecast, kept } = await attended(tools.say, (user) =>
      attemptFor(subject, means, user),
    );
    forecasts[subject.name] = forecast;
    if (kept !== undefined) copies.push(kept);
  }
  await note(forecasts, backend);
  return answerWith(forecasts, copies, options, tools.say);
}

async function answerWith(
  forecasts: Forecasts,
  copies: readonly Twin[],
  { json }: Options,
  say: User["say"],
): Promise<Answer> {
  const all = Object.entries(forecasts);
  const titled = ([name, one]: (typeof all)[number]): string =>
    `${all.length > 1 ? `${name}: ` : ""}${forecastText(one)}\n`;
  const text = all.map(titled).join("");
  const code = all.some(([, one]) => "failure" in one) ? 1 : 0;
  if (copies.length > 0) {
    say(`\n${text}`);
    await attended(say, (user) => show(copies, user));
  }
  if (json) return { text: `${JSON.stringify(forecasts, null, 2)}\n`, code };
  const end = `\nThe copy keeps running; ${commandName} twin --delete removes it.\n`;
  return { text: copies.length > 0 ? end : text, code };
}

/**
 * Notes the outages for `up`, which compares them with the real ones. That of several replicas isn't measured, and a stack
 * without a backend has no `up` yet.
 */
async function note(forecasts: Forecasts, found: Promise<Backend | undefined>): Promise<void> {
  const outages = Object.entries(forecasts).flatMap(([name, forecast]) =>
    "outage" in forecast && forecast.replicas === undefined
      ? [[name, forecast.outage ?? 0] as const]
      : [],
  );
  const backend = await found.catch(() => undefined);
  if (backend === undefined || outages.length === 0) return;
  await writeForecasts(backend, Object.fromEntries(outages));
}

/** Opens the ways to the copies' Sunstones until the user ends it. */
async function show(copies: readonly Twin[], user: User): Promise<void> {
  const opened = [];
  for (const { api, namespace, password, pod } of copies) {
    const sunstone = await openSunstone(api, pod);
    opened.push(sunstone);
    const command = shell`kubectl exec -n ${namespace} ${pod.name} -c oned -- onevm list`;
    user.say(`${loginText(sunstone.address, password)}Commands   ${command}\n`);
  }
  user.say("Ctrl+C closes the connection.");
  await interrupted(user);
  for (const { close } of opened) close();
}
