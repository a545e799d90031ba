import { componentType, shell } from "../../../components/util";
import { commandName } from "../args/parse";
import type { ProviderSettings } from "../kubernetes/auth/kubeconfig";
import { addressOf, type Api } from "../kubernetes/client";
import { isFrontEnd } from "../kubernetes/frontEndLabels";
import { nameOf } from "../kubernetes/objectMeta";
import type { Tools } from "../pulumi/commandContext";
import { frontEndsOf, type RehearsedStack } from "../pulumi/desiredState";
import type { Backend } from "../pulumi/state/backend";
import { isConfirmed } from "../terminal/prompt";
import { Failure } from "../util/errors";
import { asObject, type JsonObject, objectAt } from "../util/json";
import { enumerated } from "../util/text";
import { foundState, type FoundState } from "./buildState";
import { importFound } from "./importState";
import { refuseEmptyCloud } from "./missingDatabaseGuard";
import { forgottenObjects } from "./missingFromState";
import { refuseForeignNamespace } from "./namespaceGuard";
import { idOf } from "./objectState";
import { refusalFor } from "./ownership";
import { importPendingCreates } from "./pendingCreates";
import { isOutdated } from "./staleState";
import { consequencesOf, descriptionOf } from "./summary";

/** What the user has said to a command. */
export interface Wishes {
  /** Nothing may change yet. */
  readonly isPreview: boolean;
  /** The user has answered all questions with yes. */
  readonly isAgreed: boolean;
  /** The user wants an empty cloud where the old one's database is gone. */
  readonly isNewCloud: boolean;
}

/** A command on a stack whose state may not fit the cluster. */
export interface Situation extends Wishes {
  readonly backend: Backend;
  readonly api: Api;
  /** What the program declares; undefined if it fails, which Pulumi explains. */
  readonly declared: () => Promise<RehearsedStack | undefined>;
  /** Why the program fails; undefined if it doesn't. */
  readonly fault: () => Promise<string | undefined>;
  readonly configured: ProviderSettings;
  /** Resources in the stack's state. */
  readonly recorded: readonly JsonObject[];
  /** The state has pending operations whose result is unknown. */
  readonly isUncertain?: boolean;
}

/**
 * Compares the state with the cluster before an update. A front-end that the state doesn't know is taken over: true if that
 * changed the state. One whose database is gone isn't replaced by an empty one unseen.
 */
export async function meetCluster(situation: Situation, say: Tools["say"]): Promise<boolean> {
  if (await adoptFrontEnds(situation, say)) return true;
  const { backend, api, isPreview, isUncertain = false } = situation;
  return isUncertain && !isPreview && importPendingCreates(backend, api, say);
}

async function adoptFrontEnds(situation: Situation, say: Tools["say"]): Promise<boolean> {
  const { api, recorded, isNewCloud } = situation;
  const isOld = await isOutdated(api, recorded);
  const program = {
    restores: async (name: string): Promise<boolean> =>
      "restore" in ((await situation.declared())?.frontEnds?.[name] ?? {}),
    fault: situation.fault,
  };
  if (knowsFrontEnds(recorded) && !isOld) {
    if (!isNewCloud) await refuseEmptyCloud(api, recorded, program);
    return false;
  }
  const declared = await situation.declared();
  if (declared === undefined) return false;
  const strays = await straysOf(api, declared, isOld ? [] : recorded);
  if (strays.length === 0) {
    const known = [...recorded, ...forgottenObjects(declared, recorded)];
    if (!isNewCloud) await refuseEmptyCloud(api, known, program);
    await refuseForeignNamespace(api, declared, recorded);
    return false;
  }
  const found = await foundState(api, declared);
  if (!isOld && strays.every((one) => isOwnWork(one, recorded))) {
    say("The last `up` was interrupted; what it had made by then is in the state now.");
  } else {
    const known = new Set(recorded.map(({ urn }) => urn));
    const lacking = found.lacking.filter(({ urn }) => !known.has(urn));
    const fault = isOld ? "older than its front-end" : "new or lost";
    await offer(situation, strays, { ...found, lacking, fault }, say);
  }
  await importFound(situation.backend, found, situation.configured);
  return true;
}

/** Says whose front-ends run, and what their takeover means. Ends the command unless the user agrees. */
async function offer(
  { api, backend, isPreview, isAgreed }: Situation,
  strays: readonly JsonObject[],
  found: FoundState & { readonly fault: string },
  say: Tools["say"],
): Promise<void> {
  for (const one of strays) {
    const refusal = await refusalFor(backend, one);
    if (refusal !== undefined) throw new Failure(refusal);
  }
  const names = enumerated(await Promise.all(strays.map((one) => descriptionOf(api, one))));
  const lines = [
    `The state of stack "${backend.stack}" is ${found.fault}, and this front-end runs: ${names}.`,
    "`up` can take it over: users, passwords, keys, hypervisors and backups stay as they are.",
    ...consequencesOf(found),
    "If another computer or backend still has its state, use that one: two states undo each other's changes.",
  ];
  say(lines.join("\n"));
  const up = commandName + shell` up --stack ${backend.stack}`;
  if (isPreview) {
    throw new Failure(
      `A preview changes no state, so it ends here; ${up} asks, and takes it over.`,
    );
  }
  if (isAgreed) return;
  if (!process.stdin.isTTY) {
    throw new Failure(`Run ${up} --yes to take it over without a question.`);
  }
  if (!(await isConfirmed("Take it over?"))) throw new Failure("Nothing was changed.");
}

/** True if a front-end uses a Secret in the state: an interrupted update of this stack has made both. */
function isOwnWork(statefulSet: JsonObject, recorded: readonly JsonObject[]): boolean {
  const used = JSON.stringify(objectAt(statefulSet, "spec", "template"));
  return recorded.some(
    ({ type, inputs = null }) =>
      type === "kubernetes:core/v1:Secret" &&
      used.includes(JSON.stringify(nameOf(asObject(inputs)))),
  );
}

/** True if a state has the StatefulSet of each front-end in it, and there is one. */
function knowsFrontEnds(recorded: readonly JsonObject[]): boolean {
  const sets = recorded.filter((one) => isFrontEnd(objectAt(one, "inputs")));
  const components = recorded.filter(({ type }) => type === componentType);
  return sets.length > 0 && sets.length >= components.length;
}

/** Front-ends that the stack declares and the cluster has, while the state has them not. */
async function straysOf(
  api: Api,
  stack: RehearsedStack,
  recorded: readonly JsonObject[],
): Promise<JsonObject[]> {
  const known = new Set(
    recorded.filter((one) => isFrontEnd(objectAt(one, "inputs"))).map(({ id }) => id),
  );
  const declared = frontEndsOf(stack).filter((one) => !known.has(idOf(one)));
  const live = await Promise.all(declared.map((one) => api.find(addressOf(one))));
  return live.filter((one) => one !== undefined);
}
