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
import { UsageError } from "../util/errors";
import { asObject, type JsonObject, objectAt, objectsAt } from "../util/json";
import { enumerated } from "../util/text";
import { foundState, type FoundState } from "./buildState";
import { refuseEmptyCloud } from "./missingDatabaseGuard";
import { forgottenObjects } from "./missingFromState";
import { refuseForeignNamespace } from "./namespaceGuard";
import { refusalFor } from "./ownership";
import { importPendingCreates } from "./pendingCreates";
import { idOf, importResources, mergeResources } from "./providerState";
import { isOutdated } from "./staleState";
import { consequencesOf, descriptionOf } from "./summary";

/** Command-line options that affect adoption. */
export interface Wishes {
  /** True if nothing may be changed. */
  readonly isPreview: boolean;
  /** True if prompts are skipped (`--yes`). */
  readonly isAgreed: boolean;
  /** True if the user accepts an empty cloud in place of one whose database is lost (`--new-cloud`). */
  readonly isNewCloud: boolean;
}

/** Context of a command on a stack whose state may not match the cluster. */
export interface Situation extends Wishes {
  readonly backend: Backend;
  readonly api: Api;
  /** Returns the desired state, or undefined if the program fails. Pulumi reports that failure later. */
  readonly declared: () => Promise<RehearsedStack | undefined>;
  /** Returns the program's error message, or undefined if the program succeeds. */
  readonly fault: () => Promise<string | undefined>;
  readonly configured: ProviderSettings;
  /** Resources in the stack's state. */
  readonly recorded: readonly JsonObject[];
  /** The state has pending operations whose result is unknown. */
  readonly isUncertain?: boolean;
}

/**
 * Reconciles the state with the cluster before an update, and returns true if the state changed. Adopts front-ends that
 * are missing from the state, and rejects an update that would silently replace a lost database with an empty one.
 */
export async function meetCluster(context: Situation, log: Tools["say"]): Promise<boolean> {
  if (await adoptFrontEnds(context, log)) return true;
  const { backend, api, isPreview, isUncertain = false } = context;
  return isUncertain && !isPreview && importPendingCreates(backend, api, log);
}

async function adoptFrontEnds(context: Situation, log: Tools["say"]): Promise<boolean> {
  const { api, recorded, isNewCloud } = context;
  const isStale = await isOutdated(api, recorded);
  const program = {
    restores: async (name: string): Promise<boolean> =>
      "restore" in ((await context.declared())?.frontEnds?.[name] ?? {}),
    fault: context.fault,
  };
  if (tracksAllFrontEnds(recorded) && !isStale) {
    if (!isNewCloud) await refuseEmptyCloud(api, recorded, program);
    return false;
  }
  const declared = await context.declared();
  if (declared === undefined) return false;
  const untracked = await findUntrackedFrontEnds(api, declared, isStale ? [] : recorded);
  if (untracked.length === 0) {
    const known = [...recorded, ...forgottenObjects(declared, recorded)];
    if (!isNewCloud) await refuseEmptyCloud(api, known, program);
    await refuseForeignNamespace(api, declared, recorded);
    return false;
  }
  const found = await foundState(api, declared);
  if (
    !isStale &&
    untracked.every((statefulSet) => isFromInterruptedUpdate(statefulSet, recorded))
  ) {
    log(
      "The last `up` was interrupted. The objects that it created have been imported into the state.",
    );
  } else {
    const known = new Set(recorded.map(({ urn }) => urn));
    const missing = found.lacking.filter(({ urn }) => !known.has(urn));
    const fault = isStale ? "older than its front-end" : "new or lost";
    await confirmAdoption(context, untracked, { ...found, lacking: missing, fault }, log);
  }
  const state = await context.backend.state();
  const current = objectsAt(state, "deployment", "resources");
  const resources = mergeResources(current, found.resources, context.configured);
  await importResources(context.backend, state, resources, log);
  return true;
}

/** Describes the running front-ends and the consequences of adopting them. Throws unless the user confirms. */
async function confirmAdoption(
  { api, backend, isPreview, isAgreed }: Situation,
  untracked: readonly JsonObject[],
  found: FoundState & { readonly fault: string },
  log: Tools["say"],
): Promise<void> {
  for (const statefulSet of untracked) {
    const conflict = await refusalFor(backend, statefulSet);
    if (conflict !== undefined) throw new UsageError("OwnershipConflict", conflict);
  }
  const names = enumerated(
    await Promise.all(untracked.map((statefulSet) => descriptionOf(api, statefulSet))),
  );
  const lines = [
    `The state of stack "${backend.stack}" is ${found.fault}, but this front-end is running: ${names}.`,
    "`up` can adopt it. Users, passwords, keys, hypervisors and backups are preserved.",
    ...consequencesOf(found),
    "If another workstation or backend still has its state, use that state instead. Two states undo each other's changes.",
  ];
  log(lines.join("\n"));
  const up = commandName + shell` up --stack ${backend.stack}`;
  if (isPreview) {
    throw new UsageError(
      "AdoptionRequired",
      `A preview can't adopt a running front-end. Run ${up}, which asks first.`,
    );
  }
  if (isAgreed) return;
  if (!process.stdin.isTTY) {
    throw new UsageError(
      "ConfirmationRequired",
      `Run ${up} --yes to adopt the front-end without a prompt.`,
    );
  }
  if (!(await isConfirmed("Adopt it?"))) throw new UsageError("Canceled", "Nothing was changed.");
}

/**
 * Returns true if a StatefulSet uses a Secret from the state, which means that an interrupted update of this stack
 * created both.
 */
function isFromInterruptedUpdate(
  statefulSet: JsonObject,
  recorded: readonly JsonObject[],
): boolean {
  const used = JSON.stringify(objectAt(statefulSet, "spec", "template"));
  return recorded.some(
    ({ type, inputs = null }) =>
      type === "kubernetes:core/v1:Secret" &&
      used.includes(JSON.stringify(nameOf(asObject(inputs)))),
  );
}

/** Returns true if the state has at least one front-end, and a StatefulSet for each. */
function tracksAllFrontEnds(recorded: readonly JsonObject[]): boolean {
  const statefulSets = recorded.filter((resource) => isFrontEnd(objectAt(resource, "inputs")));
  const components = recorded.filter(({ type }) => type === componentType);
  return statefulSets.length > 0 && statefulSets.length >= components.length;
}

/** Returns the live StatefulSets of declared front-ends that are missing from the state. */
async function findUntrackedFrontEnds(
  api: Api,
  stack: RehearsedStack,
  recorded: readonly JsonObject[],
): Promise<JsonObject[]> {
  const known = new Set(
    recorded.filter((resource) => isFrontEnd(objectAt(resource, "inputs"))).map(({ id }) => id),
  );
  const declared = frontEndsOf(stack).filter((object) => !known.has(idOf(object)));
  const live = await Promise.all(declared.map((object) => api.find(addressOf(object))));
  return live.filter((object) => object !== undefined);
}
