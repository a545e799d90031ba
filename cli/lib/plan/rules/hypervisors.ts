import { comparedVersions } from "../../../../components/validation";
import { isMade } from "../../evaluate/resources/placeholders";
import { jsonIn, objectsAt, textAt, valueAt } from "../../util/json";
import { enumerated, enumeratedBriefly } from "../../util/text";
import type { Step } from "../compare/step";
import { changesBelow, type FrontEndChange, stepAt, textsAt } from "../frontEndChange";
import { composed, type Rule, type Sentence, sentence } from "../planItem";
import { calm, explained, isRestarting } from "./podRestart";
import { prospectClauses, recoverySteps } from "./recovery";
import { argumentsOf, because } from "./restartReasons";

const plan = "data[hypervisors.json]";
const settingsDigest = "spec.template.spec.containers[hypervisors].env[OPENNEBULA_SETTINGS_DIGEST]";

/** The Job that enrols hypervisors, its plan, and the key for monitoring data. */
interface Enrolment {
  readonly job: Step;
  readonly config: Step | undefined;
  readonly key: Step | undefined;
}

const jobWords = {
  create: {
    text: "A Job enrols hypervisors as soon as the front-end is up.",
    clause: "a Job then enrols hypervisors",
  },
  delete: {
    text: "Hypervisors are no longer enrolled by a Job; OpenNebula keeps its hosts.",
    clause: "OpenNebula keeps its hosts, which no Job enrols any more",
  },
} as const;

// Without `hypervisors`, the Job only visits the hosts that somebody has added to OpenNebula.
const visitWords = {
  create: {
    text: "A Job brings the front-end's address and settings to hypervisors that OpenNebula has, as soon as it is up.",
    clause: "hypervisors that OpenNebula has then get its address and settings",
  },
  delete: {
    text: "Hypervisors keep the settings that they have, and `up` brings them no others.",
    clause: "hypervisors keep the settings that they have",
  },
} as const;

/** Sentences about hypervisors. */
export const hypervisorsRule: Rule = (change) => {
  const job = stepAt(change, "Job", "-hypervisors");
  const config = stepAt(change, "ConfigMap", "-hypervisors");
  const key = stepAt(change, "Secret", "-monitor-key");
  if (job === undefined || !change.exists) return [];
  const about = [job, config, key].filter((step) => step !== undefined);
  const say = (text: string, clause: string): Sentence => ({
    ...sentence("hypervisors", text, about),
    clause,
  });
  if (job.operation === "create" || job.operation === "delete") {
    return [jobSentence(change, job.operation, about)];
  }
  const things = receivedThings({ job, config, key });
  const received = enumerated(things);
  const updates = updatesWords(config);
  const said = [
    hostSentence(change, config, about),
    received === ""
      ? undefined
      : say(
          explained(change, `hypervisors get ${received}`, [], ...causesOf(change, things)),
          `hypervisors then get ${received}`,
        ),
    updates && say(`${updates.head}.`, updates.clause),
  ];
  // The Job also runs again after each restart. That is no news.
  if (isRestarting(change) || said.some((one) => one !== undefined)) return said;
  // Before the update, an address that only the update knows counts as another one.
  const isOpen = job.changes.length > 0 && job.changes.every(({ after }) => isMade(after));
  const verb = isOpen ? "may run" : "runs";
  const text = explained(change, `the Job that enrols hypervisors ${verb} again`);
  return [sentence(isOpen ? "unknown" : "hypervisors", text, about)];
};

/** Sentence about the Job that comes or goes, with all that it has. */
function jobSentence(
  change: FrontEndChange,
  operation: keyof typeof jobWords,
  about: readonly Step[],
): Sentence {
  const own = change.steps.filter(
    (step) => step.operation === operation && step.name.startsWith(`${change.name}-hypervisors`),
  );
  const sides = argumentsOf(change) ?? [change.declared];
  // Without any arguments, they aren't known.
  const isListed = sides.some(
    (side = {}) => Object.keys(side).length === 0 || side["hypervisors"] !== undefined,
  );
  const { text, clause } = (isListed ? jobWords : visitWords)[operation];
  return { ...sentence("hypervisors", text, [...about, ...own]), clause };
}

/** Hosts that OpenNebula gets, loses and changes. */
function hostSentence(
  change: FrontEndChange,
  config: Step | undefined,
  about: readonly Step[],
): Sentence | undefined {
  const { added, removed, changed } = hostChanges(config);
  if (argumentsOf(change)?.[1]["hypervisors"] === undefined && removed.length > 0) {
    const head = "OpenNebula keeps its hosts, and `up` no longer manages them";
    return sentence("hypervisors", explained(change, head, [], "hypervisors"), about);
  }
  const changes = [...changed].map(([host, fields]) => `${host} (${enumerated(fields)})`);
  const parts = [
    ...(added.length > 0 ? [`gets ${hosts(added)}`] : []),
    ...(removed.length > 0 ? [`loses ${hosts(removed)}`] : []),
    ...(changes.length > 0 ? [`changes ${hosts(changes)}`] : []),
  ];
  if (parts.length === 0) return undefined;
  const head = `OpenNebula ${enumerated(parts)}${because(change, "hypervisors")}`;
  const leaving = removed.length === 1 ? removed.join() : "one of them";
  const clauses = [
    ...(removed.length > 0 ? [`\`up\` fails while ${leaving} has virtual machines`] : []),
    ...calm(change),
    ...prospectClauses(change),
  ];
  const isLoss = removed.length > 0;
  const all = [...about, ...recoverySteps(change)];
  return sentence(isLoss ? "loss" : "hypervisors", composed(head, clauses), all, isLoss);
}

function hosts(names: readonly string[]): string {
  return `the host${names.length === 1 ? "" : "s"} ${enumeratedBriefly(names)}`;
}

function hostChanges(config: Step | undefined) {
  const added: string[] = [];
  const removed: string[] = [];
  const changed = new Map<string, string[]>();
  for (const { path, before, after } of changesBelow(config, `${plan}.hosts`)) {
    const [, host = "", field = ""] =
      /^\[([^\]]+)\](.*)$/.exec(path.slice(`${plan}.hosts`.length)) ?? [];
    if (host === "") continue;
    if (field !== "") {
      const name = field.slice(field.lastIndexOf(".") + 1);
      changed.set(host, [...(changed.get(host) ?? []), name]);
    } else if (before === undefined) added.push(host);
    else if (after === undefined) removed.push(host);
  }
  return { added, removed, changed };
}

/** Things that every hypervisor gets anew. */
function receivedThings({ job, config, key }: Enrolment): string[] {
  const hasKey = key?.operation === "create" || key?.operation === "replace";
  const things = {
    "their new drivers and settings": !hasKey && changesBelow(job, settingsDigest).length > 0,
    "the list of valid keys": changesBelow(config, `${plan}.furtherKeys`).length > 0,
    "the new address for monitoring data": changesBelow(config, `${plan}.monitor`).length > 0,
    "a key for monitoring data": hasKey,
  };
  return Object.entries(things).flatMap(([thing, isNew]) => (isNew ? [thing] : []));
}

// What else changes in the same update has nothing to do with these.
const causes: Readonly<Record<string, readonly string[]>> = {
  "their new drivers and settings": ["remotes", "tproxy", "settings", "encryptMonitoring"],
  "the list of valid keys": ["keyRotation", "credentials"],
  "a key for monitoring data": ["encryptMonitoring", "keyRotation"],
  "the new address for monitoring data": [
    ...["expose", "hostname", "monitorAddress", "monitorPort", "namespace", "replicas"],
  ],
};

/** The groups of arguments that may be why hypervisors get these things; none if it may be any. */
function causesOf(change: FrontEndChange, things: readonly string[]): readonly string[] {
  const groups = things.flatMap((thing) => causes[thing] ?? []);
  const isKnown = things.every((thing) => thing in causes) && because(change, ...groups) !== "";
  return isKnown ? groups : [];
}

/** Words about hosts that get the packages of a newer version, because the Job may log in there as root. */
function updatesWords(
  config: Step | undefined,
): { readonly head: string; readonly clause: string } | undefined {
  const [before, after] = textsAt(config, ["data", "hypervisors.json"]).map((text = "") =>
    jsonIn(text),
  );
  const [old, now] = [before, after].map((one) => textAt(one, "login", "version"));
  if (!old || !now || comparedVersions(old, now) >= 0) return undefined;
  const known = objectsAt(before, "hosts").map((host) => textAt(host, "name"));
  const names = objectsAt(after, "hosts").flatMap((host) => textAt(host, "name") ?? []);
  const [first, ...others] = names.filter((name) => known.includes(name));
  if (first === undefined) return undefined;
  if (others.length === 0) {
    return {
      head: `${first} gets OpenNebula ${now}; its virtual machines run on`,
      clause: `${first} then gets the same version`,
    };
  }
  const atOnce = Number(valueAt(after, "login", "updatesAtOnce") ?? 1);
  const pace = atOnce === 1 ? "one after the other" : `${atOnce} at a time`;
  const all = `${first} and ${others.length === 1 ? others.join() : `${others.length} others`}`;
  return {
    head: `${all} get OpenNebula ${now}, ${pace}; their virtual machines run on`,
    clause: `${all} then get the same version, ${pace}`,
  };
}
