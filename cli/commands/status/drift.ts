import { amountOf } from "../../../components/validation";
import { findPulumiManager, listApplyManagers } from "../../lib/adopt/fieldManagers";
import { isMade } from "../../lib/evaluate/resources/placeholders";
import { repositoryOf } from "../../lib/images/registryClient";
import { type Api, ApiError } from "../../lib/kubernetes/client";
import { kindOf, nameOf } from "../../lib/kubernetes/objectMeta";
import { type FieldChange, fieldChanges } from "../../lib/plan/compare/fields";
import { withIgnored } from "../../lib/plan/compare/ignoreChanges";
import { fieldLine } from "../../lib/plan/render/text";
import type { LiveStack, Pair } from "../../lib/pulumi/liveObjects";
import {
  asObject,
  isObject,
  type Json,
  type JsonObject,
  mapObject,
  objectAt,
} from "../../lib/util/json";

/** Difference between an object in the cluster and the stack's file. */
export interface Difference {
  /** Such as "StatefulSet one". */
  readonly object: string;
  /** Each field with its value in the cluster and the declared one, or one sentence. */
  readonly fields: readonly string[];
}

/** What is said of an object that isn't there. */
export const absent = "doesn't exist";

/** Facts about the whole stack that a comparison needs. */
interface Context {
  readonly api: Api;
  /** Tags of images that are built: the cluster has their digests. */
  readonly built: readonly string[];
  /** The stack has values that only a deployment knows, which digests in it depend on. */
  readonly hasUnknowns: boolean;
}

/** Compares the cluster with the stack's file, except for values that only a deployment knows. */
export async function differencesOf(
  api: Api,
  { pairs, leftOver }: LiveStack,
  built: readonly string[],
): Promise<Difference[]> {
  const hasUnknowns = pairs.some(({ declared }) => isMade(declared));
  const found = pairs.map((pair) => differencesIn({ api, built, hasUnknowns }, pair));
  const changed = (await Promise.all(found)).filter(({ fields }) => fields.length > 0);
  const extra = leftOver.map((object) => ({
    object: titleOf(object),
    fields: ["is there, and the stack doesn't declare it"],
  }));
  return [...changed, ...extra];
}

function titleOf(object: JsonObject): string {
  return `${kindOf(object)} ${nameOf(object) ?? ""}`;
}

async function differencesIn(
  context: Context,
  { resource, declared, live }: Pair,
): Promise<Difference> {
  const object = titleOf(declared);
  if (live === undefined) return { object, fields: [absent] };
  const updated = withIgnored(declared, comparable(live), resource.ignored);
  const changes = await changesOf(context.api, updated, live);
  return { object, fields: changes.filter((one) => isKnown(context, one)).map(fieldLine) };
}

/** Changes that an update would make, by a dry run. If that is refused, the declared fields are compared. */
async function changesOf(api: Api, declared: JsonObject, live: JsonObject): Promise<FieldChange[]> {
  const isSecret = kindOf(declared) === "Secret";
  // The content of a Secret is unknown here. Our own field manager doesn't remove what it leaves out.
  const { data: _, stringData: __, ...visible } = declared;
  const applied = isSecret ? visible : declared;
  try {
    const result = await api.dryRunApply(applied, isSecret ? ownManager : managerOf(live));
    return fieldChanges(comparable(live), comparable(result));
  } catch (error) {
    if (!(error instanceof ApiError) || ![403, 422].includes(error.code)) throw error;
    const compared = comparable(asObject(declaredPart(live, applied)));
    return fieldChanges(compared, comparable(applied)).filter(isOtherQuantity);
  }
}

const ownManager = "opennebula-status";

/** The field manager that applied the object. Only a dry run as this one removes fields that aren't declared any more. */
function managerOf(live: JsonObject): string {
  // Jobs store their results under names that begin with ours.
  const other = listApplyManagers(live).find((name) => !name.startsWith("opennebula-"));
  return findPulumiManager(live) ?? other ?? ownManager;
}

const serverFields =
  /^(creationTimestamp|generation|managedFields|resourceVersion|selfLink|uid)$|^(pulumi\.com|deployment\.kubernetes\.io|pv\.kubernetes\.io|volume\.(beta\.)?kubernetes\.io)\//;

/** The object without the fields that the API server and Pulumi's provider write for themselves. */
function comparable(object: JsonObject): JsonObject {
  const { status: _, ...rest } = object;
  const own = (value: JsonObject): JsonObject =>
    Object.fromEntries(Object.entries(value).filter(([key]) => !serverFields.test(key)));
  const { annotations, ...metadata } = own(objectAt(object, "metadata"));
  const kept = own(asObject(annotations));
  const isAnnotated = Object.keys(kept).length > 0;
  return { ...rest, metadata: { ...metadata, ...(isAnnotated && { annotations: kept }) } };
}

/** The parts of a live value that are declared. */
function declaredPart(live: Json | undefined, declared: Json | undefined): Json | undefined {
  if (isObject(live) && isObject(declared)) {
    const parts = mapObject(declared, (value, key) => declaredPart(live[key], value) ?? null);
    return Object.fromEntries(Object.entries(parts).filter(([key]) => live[key] !== undefined));
  }
  if (!Array.isArray(live) || !Array.isArray(declared)) return live;
  return live.map((item, i) => {
    const name = asObject(item)["name"];
    const other =
      name === undefined ? declared[i] : declared.find((one) => asObject(one)["name"] === name);
    return other === undefined ? item : (declaredPart(item, other) ?? null);
  });
}

// The API server stores "1000m" as "1".
function isOtherQuantity({ before, after }: FieldChange): boolean {
  const [old, now] = [before, after].map((value) =>
    amountOf(typeof value === "object" ? "" : String(value)),
  );
  return Number.isNaN(old) || old !== now;
}

function isKnown({ built, hasUnknowns }: Context, { path, before, after }: FieldChange): boolean {
  // The rollout's hash includes the StatefulSet's uid, which only the cluster knows.
  if (isMade(after) || path.includes("[OPENNEBULA_ROLLOUT]")) return false;
  if (hasUnknowns && /\[OPENNEBULA_[A-Z_]*DIGEST\]/.test(path)) return false;
  const isBuilt = typeof after === "string" && built.includes(after) && typeof before === "string";
  return !isBuilt || repositoryOf(before).path !== repositoryOf(after).path;
}
