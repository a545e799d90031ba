import { restoreContainerName } from "../../../../components/backup";
import { comparedVersions } from "../../../../components/validation";
import { valueAt } from "../../util/json";
import { enumerated } from "../../util/text";
import type { Step } from "../compare/step";
import { changesBelow, type FrontEndChange, stepAt, textsAt } from "../frontEndChange";
import { type Restart, restartSentence, type Rule, type Sentence, sentence } from "../planItem";
import { placeholderSteps, testSteps } from "./auxiliaryResources";
import { passwordField } from "./credentials";
import { isRestarting, podTemplate } from "./podRestart";
import { argumentsOf, because, causeOf } from "./restartReasons";

// Typical time from the deletion of a pod until its successor is ready. The image is there already, by the test pod.
const restartSeconds = 20;

/** Sentences about a restart of the pod, with its cause. */
export const restartRule: Rule = (change) => {
  const statefulSet = stepAt(change, "StatefulSet", "");
  if (statefulSet === undefined) return [];
  const about = [statefulSet, ...followers(change)];
  if (statefulSet.operation !== "update") return [replacedSentence(statefulSet, about)];
  const changes = changesBelow(statefulSet, podTemplate);
  const cause = changes.length === 0 ? undefined : causeOf(change, changes);
  const words = versionWords(change);
  const isGrave = cause !== undefined && words !== "";
  const members = membersRestart(change, statefulSet, cause);
  const away = awayIn(change);
  if (members !== undefined) return [restartSentence({ ...members, away }, about, isGrave)];
  if (cause === undefined) {
    return [sentence("object", "The StatefulSet changes without a restart of the pod.", about)];
  }
  const seconds = Math.max(Math.ceil((change.restartSeconds ?? restartSeconds) / 10), 1) * 10;
  const restart = {
    head: `the front-end restarts${words} because ${cause}`,
    ...{ away, seconds, time: `${seconds} s` },
    ...databaseWords(change),
  };
  return [restartSentence(restart, about, isGrave)];
};

/** What people and machines connect to, without what is switched off before or afterwards. */
function awayIn(change: FrontEndChange): string[] {
  // After an interrupted update, no argument changes any more.
  const sides = argumentsOf(change) ?? [change.declared];
  const isOff = (service: string): boolean =>
    sides.some((side) => valueAt(side, "services", service, "enabled") === false);
  const optional = { Sunstone: isOff("fireedge"), OneGate: isOff("onegate") };
  const running = Object.entries(optional).flatMap(([name, off]) => (off ? [] : [name]));
  return ["API", ...running, "SSH"];
}

/**
 * Steps that go with the pod and need no sentence of their own: the pods that try its image and keep its place behind
 * the Service, the Job that waits for it, the headless Service, and showback unless its time changes.
 */
function followers(change: FrontEndChange): Step[] {
  const headless = stepAt(change, "Service", "-headless");
  const showback = stepAt(change, "CronJob", "-showback");
  const isFollower =
    showback?.before !== undefined &&
    showback.after !== undefined &&
    changesBelow(showback, "spec.schedule").length === 0;
  const steps = [
    ...testSteps(change),
    stepAt(change, "Job", "-start"),
    headless?.operation === "update" ? headless : undefined,
    isFollower ? showback : undefined,
    ...placeholderSteps(change),
  ];
  return steps.filter((step) => step !== undefined);
}

function replacedSentence({ name, replacedBy, isMoved }: Step, about: readonly Step[]): Sentence {
  const why = replacedBy.length === 0 ? "" : ` (${replacedBy.join(", ")})`;
  const text = isMoved
    ? `The StatefulSet ${name} is created where its provider connects now, and then deleted in its former place${why}: clients have to use its new address.`
    : `The StatefulSet ${name} is deleted and created again${why}: the API doesn't answer from the deletion until the new pod is ready.`;
  return sentence("loss", text, about, true);
}

/**
 * Restart of a front-end of several pods; undefined if it has one before and after, or if none restarts. Times are typical
 * for two cores, from the last answered call to the next one.
 */
function membersRestart(
  change: FrontEndChange,
  statefulSet: Step,
  cause: string | undefined,
): Omit<Restart, "away"> | undefined {
  const [before = 1, after = 1] = [statefulSet.before, statefulSet.after].map((side) =>
    Math.max(Number(valueAt(side?.inputs, "spec", "replicas") ?? 1), 1),
  );
  if (before === 1 && after === 1) return undefined;
  const resized = (head: string, seconds: number, clause: string) => ({
    head: `the front-end ${head}${because(change, "replicas")}`,
    ...{ time: `${seconds} s`, seconds, work: [], clauses: [clause] },
  });
  if (before === 1) {
    const clause = "the new pods copy the first one's database";
    return resized(`grows from one pod to ${after}`, 45, clause);
  }
  if (after === 1) {
    const clause = "the volumes of the others stay if they are retained";
    return resized(`goes back from ${before} pods to the first one`, 30, clause);
  }
  if (cause === undefined) return undefined;
  const together = clusterWideChanges(change, statefulSet);
  if (together.length === 0 && before === after) {
    return {
      head: `the ${after} pods restart one after the other because ${cause}`,
      time: "5 s when another pod takes the lead, twice at most",
      ...{ seconds: 5, work: [], clauses: [] },
    };
  }
  return {
    head:
      before === after
        ? `the ${after} pods restart together because ${cause}`
        : `the front-end changes from ${before} pods to ${after}, which restart together, because ${cause}`,
    ...{ time: "a minute", seconds: 60, work: ["an upgrade or a copy of the database"] },
    clauses:
      together.length === 0 ? [] : [`${enumerated(together)} can't be rolled out pod by pod`],
  };
}

/** Changes that several pods can't make one after the other, since their databases have to change together. */
function clusterWideChanges(change: FrontEndChange, statefulSet: Step): string[] {
  const touches = (part: string): boolean =>
    changesBelow(statefulSet, podTemplate).some(({ path }) => path.includes(part));
  const credentials = stepAt(change, "Secret", "-credentials");
  return [
    ...(versionWords(change, 2) === "" ? [] : ["a new database schema"]),
    ...(changesBelow(credentials, passwordField).length === 0 ? [] : ["oneadmin's password"]),
    ...(touches("[OPENNEBULA_SERVERADMIN_GENERATION]") ? ["serveradmin's password"] : []),
    ...(touches(`ontainers[${restoreContainerName}]`) ? ["a restored backup"] : []),
  ];
}

/** The version of OpenNebula, before and after. */
function versionsOf(change: FrontEndChange): ReturnType<typeof textsAt> {
  const label = ["metadata", "labels", "app.kubernetes.io/version"];
  return textsAt(stepAt(change, "StatefulSet", ""), label);
}

/** " with OpenNebula 7.5.0 instead of 7.4.0", if the first `parts` numbers differ, else nothing. */
function versionWords(change: FrontEndChange, parts = 3): string {
  const [before, after] = versionsOf(change);
  const start = (version = ""): string => version.split(".", parts).join(".");
  if (!before || !after || start(before) === start(after)) return "";
  return ` with OpenNebula ${after} instead of ${before}`;
}

/** What another version means for the database. */
function databaseWords(change: FrontEndChange): Pick<Restart, "work" | "clauses"> {
  const [before = "", after = ""] = versionsOf(change);
  if (versionWords(change) === "") return { work: [], clauses: [] };
  if (comparedVersions(before, after) > 0) {
    return { work: [], clauses: ["the pod stops with an error if the database's schema is newer"] };
  }
  const dump = "going back needs the dump of the database that an upgrade leaves on the volume";
  return { work: ["an upgrade of the database"], clauses: [dump] };
}

/** Sentence about another version of OpenNebula in a pod that doesn't restart. */
export const versionRule: Rule = (change) => {
  const statefulSet = stepAt(change, "StatefulSet", "");
  const words = versionWords(change);
  if (!statefulSet || words === "" || isRestarting(change)) return [];
  return [sentence("upgrade", `The next pod starts${words}.`, [statefulSet], true)];
};
