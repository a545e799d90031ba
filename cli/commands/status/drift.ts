import { parseQuantity } from "../../../components/validation";
import { findPulumiManager, listApplyManagers } from "../../lib/adopt/ownership";
import { hasPlaceholder } from "../../lib/evaluate/resources/outputs";
import { parseImageReference } from "../../lib/images/registry";
import { type KubeApi, ApiError } from "../../lib/kubernetes/client";
import type { KubeObject } from "../../lib/kubernetes/kinds";
import { getKind, getName } from "../../lib/kubernetes/objects";
import { applyIgnoreChanges, diffFields, type FieldChange } from "../../lib/plan/compare/fields";
import { formatFieldChange } from "../../lib/plan/format";
import type { LiveStack, ObjectPair } from "../../lib/pulumi/liveStack";
import {
  asObject,
  isObject,
  type Json,
  type JsonObject,
  mapObject,
  getObject,
} from "../../lib/util/json";

/** Drift between a live object and its desired state. */
export interface ObjectDrift {
  /** Kind and name of the object, such as "StatefulSet one". */
  readonly object: string;
  /** One entry per field, with the live and the desired value, or a single message about the whole object. */
  readonly fields: readonly string[];
}

export const missingObjectMessage = "doesn't exist";

interface DriftContext {
  readonly api: KubeApi;
  /** Tags of the images that the stack builds. Live objects refer to these images by digest. */
  readonly built: readonly string[];
  /** True if some values are unknown until deployment, so that configuration checksums can't be compared. */
  readonly hasUnknowns: boolean;
}

/** Compares the live objects with the desired state, ignoring values that are unknown until deployment. */
export async function detectDrift(
  api: KubeApi,
  { pairs, leftOver }: LiveStack,
  built: readonly string[],
): Promise<ObjectDrift[]> {
  const hasUnknowns = pairs.some(({ declared }) => hasPlaceholder(declared));
  const pending = pairs.map((pair) => detectObjectDrift({ api, built, hasUnknowns }, pair));
  const changed = (await Promise.all(pending)).filter(({ fields }) => fields.length > 0);
  const extra = leftOver.map((object) => ({
    object: formatTitle(object),
    fields: ["exists but isn't declared in the stack"],
  }));
  return [...changed, ...extra];
}

function formatTitle(object: KubeObject): string {
  return `${getKind(object)} ${getName(object) ?? ""}`;
}

async function detectObjectDrift(context: DriftContext, pair: ObjectPair): Promise<ObjectDrift> {
  const { resource, declared, live } = pair;
  const object = formatTitle(declared);
  if (live === undefined) return { object, fields: [missingObjectMessage] };
  const updated = applyIgnoreChanges(declared, omitServerFields(live), resource.ignored);
  const changes = await listChanges(context.api, updated, live);
  // A list item with an unknown key can't be matched with its live counterpart, which then appears to be removed.
  const unmatched = changes.flatMap(({ path }) =>
    hasPlaceholder(path) ? getParentPath(path) : [],
  );
  const drifted = changes.filter(
    (change) => isRealDrift(context, change) && !unmatched.includes(getParentPath(change.path)),
  );
  return { object, fields: drifted.map(formatFieldChange) };
}

function getParentPath(path: string): string {
  return path.replace(/\[[^[]*\]$/, "");
}

/** Returns the changes of a dry-run apply or, if the dry run is rejected, the differences in the declared fields. */
async function listChanges(api: KubeApi, declared: JsonObject, live: JsonObject) {
  const isSecret = getKind(declared) === "Secret";
  // Apply the Secret without its data, which is unknown offline. A separate field manager keeps the data from showing
  // as removed.
  const { data: _, stringData: __, ...visible } = declared;
  const applied = isSecret ? visible : declared;
  try {
    const manager = isSecret ? statusManager : findFieldManager(live);
    const result = await api.dryRunApply(applied, manager);
    return diffFields(omitServerFields(live), omitServerFields(result));
  } catch (error) {
    // The API server answers with 400 or 500 if a placeholder stands for a number, a list or a map.
    const rejections = hasPlaceholder(applied) ? [400, 403, 422, 500] : [403, 422];
    if (!(error instanceof ApiError) || !rejections.includes(error.code)) throw error;
    const compared = omitServerFields(asObject(pickDeclared(live, applied)));
    return diffFields(compared, omitServerFields(applied)).filter(differsInValue);
  }
}

const statusManager = "opennebula-status";

/** Returns the manager that applied the object. Only a dry run as that manager shows fields that would be removed. */
function findFieldManager(live: KubeObject): string {
  // Skip the field managers named "opennebula-…", with which Jobs store their results in objects.
  const other = listApplyManagers(live).find((name) => !name.startsWith("opennebula-"));
  return findPulumiManager(live) ?? other ?? statusManager;
}

const serverFields =
  /^(creationTimestamp|generation|managedFields|resourceVersion|selfLink|uid)$|^(pulumi\.com|deployment\.kubernetes\.io|pv\.kubernetes\.io|volume\.(beta\.)?kubernetes\.io)\//;

/** Removes the status and the metadata that the API server and the Pulumi provider maintain. */
function omitServerFields(object: JsonObject): JsonObject {
  const { status: _, ...rest } = object;
  const filterFields = (value: JsonObject): JsonObject =>
    Object.fromEntries(Object.entries(value).filter(([key]) => !serverFields.test(key)));
  const { annotations, ...metadata } = filterFields(getObject(object, "metadata"));
  const kept = filterFields(asObject(annotations));
  const isAnnotated = Object.keys(kept).length > 0;
  return { ...rest, metadata: { ...metadata, ...(isAnnotated && { annotations: kept }) } };
}

/** Reduces a live value to the fields that the desired value declares. */
function pickDeclared(live: Json | undefined, declared: Json | undefined): Json | undefined {
  if (isObject(live) && isObject(declared)) {
    const parts = mapObject(declared, (value, key) => pickDeclared(live[key], value) ?? null);
    return Object.fromEntries(Object.entries(parts).filter(([key]) => live[key] !== undefined));
  }
  if (!Array.isArray(live) || !Array.isArray(declared)) return live;
  return live.map((item, i) => {
    // A container can mount one volume several times.
    const key = "mountPath" in asObject(item) ? "mountPath" : "name";
    const id = asObject(item)[key];
    const other =
      id === undefined ? declared[i] : declared.find((entry) => asObject(entry)[key] === id);
    return other === undefined ? item : (pickDeclared(item, other) ?? null);
  });
}

// Compare quantities by value, because the API server normalizes "1000m" to "1".
function differsInValue({ before, after }: FieldChange): boolean {
  const [old, now] = [before, after].map((value) =>
    parseQuantity(typeof value === "object" ? "" : String(value)),
  );
  return Number.isNaN(old) || old !== now;
}

function isRealDrift({ built, hasUnknowns }: DriftContext, change: FieldChange): boolean {
  const { path, before, after } = change;
  // Ignore placeholders, and the rollout hash, which depends on the StatefulSet's UID and so is unknown offline.
  if (hasPlaceholder(after) || path.includes("[OPENNEBULA_ROLLOUT]")) return false;
  if (hasUnknowns && isChecksum(change)) return false;
  const isBuilt = typeof after === "string" && built.includes(after) && typeof before === "string";
  return !isBuilt || parseImageReference(before).path !== parseImageReference(after).path;
}

/** Returns true for a checksum of other content, which may include unknown values. */
function isChecksum({ path, before, after }: FieldChange): boolean {
  if (/\[OPENNEBULA_[A-Z_]*DIGEST\]/.test(path)) return true;
  const isHash = (value: unknown) => typeof value === "string" && /^[0-9a-f]{16,}$/.test(value);
  return /annotations.*(checksum|digest|hash)/i.test(path) && isHash(before) && isHash(after);
}
