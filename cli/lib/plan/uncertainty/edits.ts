// An offline evaluation skips callbacks and providers, so equal resources don't prove that an edit has no effect.
import { posix } from "node:path";
import { sdkMismatch } from "../../evaluate/monitor/sdk";
import { isGeneratedResource } from "../../evaluate/resources/replacement";
import { kubernetesProviderType } from "../../kubernetes/cluster";
import { formatShortList } from "../../util/format";
import { collectStrings, isObject, type Json, someDeep } from "../../util/json";
import { getPlainString } from "../../util/serialized";
import { formatResourceKey } from "../compare/resourceKey";
import type { SnapshotResource, StackSnapshot } from "../compare/snapshot";
import type { Comparison } from "../compare/steps";
import { createCaveat, type PlanItem } from "../item";
import { listChangedKeys } from "../unknowns";

/** A file that differs between two revisions. */
export interface EditedFile {
  /** The path from the project directory, and the path from the program's working directory. */
  readonly paths: readonly [string, string];
  /** False for files that the program doesn't read, and if only comments or formatting differ. */
  readonly mayAffectProgram: () => boolean;
  readonly hasCallbacks: () => boolean;
  /** True for a file other than code, stack settings and lock files. */
  readonly isData?: boolean;
}

/** What differs between the files of two revisions. */
export interface Edits {
  /** A function, because most plans don't need to ask git. */
  readonly listFiles: () => readonly EditedFile[];
  /** True if both revisions got the same copy of a file that git ignores, which an edited file may generate. */
  readonly hasSharedFiles: boolean;
  /** The stack configuration file and the program's other inputs, if git ignores them. */
  readonly ignored?: { readonly stackFile: string | undefined; readonly others: readonly string[] };
}

export const noEdits: Edits = { listFiles: () => [], hasSharedFiles: false };

export function listProgramEdits(edits: Edits): EditedFile[] {
  return edits.listFiles().filter((file) => file.mayAffectProgram());
}

function formatFiles(files: readonly EditedFile[]): string {
  return formatShortList(files.map(({ paths }) => paths[0]));
}

/** Returns true if a provider may interpret the inputs as paths, unlike those of a single Kubernetes object. */
function mayReadFiles({ type, inputs, frontEnd }: SnapshotResource): boolean {
  if (frontEnd !== undefined) return type.startsWith("docker");
  return !isGeneratedResource(type) && !(type.startsWith("kubernetes:") && "kind" in inputs);
}

/** Returns true if a string is the path of a file or of a directory above it, or a glob that starts with one. */
function refersTo(text: string | undefined, { paths }: EditedFile): boolean {
  if (!text) return false;
  const glob = text.indexOf("*");
  const directory = posix.join(glob < 0 ? text : posix.dirname(text.slice(0, glob + 1)), "/");
  return paths.some(
    (path) => `${path}/`.startsWith(directory) || (directory === "./" && !path.startsWith("../")),
  );
}

/** Describes each resource with the edited files that `isUsed` finds in its inputs. */
function listFileUses(
  { kept }: Comparison,
  edits: Edits,
  isUsed: (inputs: Json, file: EditedFile) => boolean,
): string[] {
  return kept.flatMap(({ after }) => {
    const files = mayReadFiles(after)
      ? edits.listFiles().filter((file) => isUsed(after.inputs, file))
      : [];
    if (files.length === 0) return [];
    return `${formatResourceKey(after.key)} refers to edited files (${formatFiles(files)}). Only its provider knows the effect.`;
  });
}

/** A file asset or archive is an object with no public field but a path. */
function hasAsset(inputs: Json, file: EditedFile): boolean {
  return someDeep(
    inputs,
    (part) =>
      isObject(part) &&
      Object.keys(part).every((key) => key === "path" || key.startsWith("_")) &&
      refersTo(getPlainString(part["path"]), file),
  );
}

/** Reports the edits that count as changes although no step shows them. */
export function describeEdits(comparison: Comparison, edits: Edits): PlanItem[] {
  return listFileUses(comparison, edits, hasAsset).map((text) => createCaveat(text));
}

/** Reports the edits whose effect an SDK may hide that doesn't behave as expected. */
function listSdkCaveats({ before, after }: Comparison, edits: Edits): string[] {
  const affected = [before, after].filter((side) => side.hasSdkMismatch);
  const files = affected.some(hasOtherParts) ? listProgramEdits(edits) : [];
  if (files.length === 0) return [];
  return [
    `With the program's @pulumi/pulumi, the edits of ${formatFiles(files)} may change any unknown value, including the cluster. Check them with --engine.`,
  ];
}

/** Returns true if a program has more than front-ends with known inputs. */
function hasOtherParts({ resources, externalSources, encrypted }: StackSnapshot): boolean {
  return (
    Object.keys({ ...externalSources, ...encrypted }).length > 0 ||
    resources.some(
      ({ frontEnd, type }) => frontEnd === undefined && type !== kubernetesProviderType,
    )
  );
}

/** Lists the reasons why the plan of this change may be incomplete. They don't affect its verdict. */
export function listChangeCaveats(
  comparison: Comparison,
  edits: Edits,
  isEmpty: boolean,
): string[] {
  const { before, after } = comparison;
  const hasPath = (inputs: Json, file: EditedFile): boolean =>
    !hasAsset(inputs, file) && collectStrings(inputs).some((text) => refersTo(text, file));
  const files = listUnjudgedEdits(comparison, edits, isEmpty);
  const outputs = listChangedKeys(before.outputs, after.outputs);
  const { stackFile } = edits.ignored ?? {};
  return [
    // This holds for every run, but it can hide all of a change.
    stackFile !== undefined &&
      `The stack's settings aren't compared, because git ignores ${stackFile}. Commit that file, or use --engine.`,
    ...listSdkCaveats(comparison, edits),
    before.errorWithoutSettings === undefined && formatSettingsError(after),
    ...listFileUses(comparison, edits, hasPath),
    files.length > 0 &&
      `The edits of ${formatFiles(files)} may affect code that doesn't run offline, such as a callback. Check them with --engine.`,
    outputs.length > 0 &&
      `Other stacks may read the changed stack outputs (${formatShortList(outputs)}).`,
  ].filter((text) => text !== false);
}

/** Lists the reasons why any plan of the program may be incomplete. */
export function listStandingCaveats({ before, after }: Comparison, edits: Edits): string[] {
  const { others = [] } = edits.ignored ?? {};
  return [
    [before, after].some((side) => side.hasSdkMismatch) && sdkMismatch,
    before.errorWithoutSettings !== undefined && formatSettingsError(after),
    others.length > 0 &&
      `Edits of ${formatShortList(others)} aren't compared, because git doesn't track them.`,
  ].filter((text) => text !== false);
}

function formatSettingsError({ errorWithoutSettings: error }: StackSnapshot): string | false {
  return (
    error !== undefined && `Unless ESC provides its optional settings, the program fails: ${error}`
  );
}

/** Lists the edits that may have effects which the plan lacks. If the plan is empty, any doubt is enough. */
function listUnjudgedEdits({ before, after, kept }: Comparison, edits: Edits, isEmpty: boolean) {
  const isPartial = edits.hasSharedFiles || [before, after].some(hasOtherParts);
  if (isEmpty) return listProgramEdits(edits).filter((file) => isPartial || file.hasCallbacks());
  if ([before, after].some((side) => side.skipsCallbacks)) return listProgramEdits(edits);
  // Only Node.js programs report whether all callbacks ran.
  const mayHaveSkipped = isPartial && after.skipsCallbacks === undefined;
  // A provider may follow a reference from one file to another, as Kustomize does.
  const hasReader = kept.some(
    ({ after: resource }) =>
      resource.frontEnd === undefined &&
      !resource.type.startsWith("pulumi:") &&
      mayReadFiles(resource),
  );
  if (!mayHaveSkipped && !hasReader) return [];
  return listProgramEdits(edits).filter(
    (file) => (hasReader && file.isData) || (mayHaveSkipped && file.hasCallbacks()),
  );
}
