import * as fs from "node:fs";
import * as path from "node:path";
import type { ManifestFile } from "../../lib/evaluate/manifestFiles";
import { isKind, type PersistentVolumeClaim, type StatefulSet } from "../../lib/kubernetes/kinds";
import { getName, hasLabels } from "../../lib/kubernetes/objects";
import { UsageError } from "../../lib/util/errors";
import { listKnownItems } from "../../lib/util/serialized";
import { toYaml } from "../../lib/yaml/jsYaml";
import { readYaml } from "../../lib/yaml/project";

// Name of the file that lists the written manifests. `kubectl apply -f DIRECTORY` would read a .yaml or .json file.
const indexFile = ".rehearsal";
const manifestFileName = /^\d\d-[a-z0-9][a-z0-9.-]*\.yaml$/;

/**
 * Omits the preflight pod with its copies of the configuration, and the pod that makes a load balancer assign an address. Only the Pulumi engine waits for
 * their results, their specs are immutable, and some clusters reject pods without a controller.
 */
export function omitEngineOnlyManifests(files: readonly ManifestFile[]): ManifestFile[] {
  const labels = { "app.kubernetes.io/name": "opennebula" };
  const preflight = { ...labels, "app.kubernetes.io/component": "trial" };
  return files.filter(({ manifest: { content } }) => {
    const isEndpoint = getName(content)?.endsWith("-first-endpoint") === true;
    const isPreflight = hasLabels(content, preflight);
    return !isPreflight && !(isEndpoint && hasLabels(content, labels));
  });
}

/** Writes the manifests and deletes obsolete ones from an earlier run. Never touches other files. */
export function writeManifestFiles(directory: string, files: readonly ManifestFile[]): void {
  fs.mkdirSync(directory, { recursive: true });
  const list = path.join(directory, indexFile);
  const earlier = fs.existsSync(list) ? fs.readFileSync(list, "utf8").split("\n") : [];
  const managed = new Set(earlier.filter((name) => manifestFileName.test(name)));
  const foreign = files.find(
    ({ file }) => !managed.has(file) && fs.existsSync(path.join(directory, file)),
  );
  if (foreign !== undefined) {
    throw new UsageError(
      "UnmanagedFile",
      `${path.join(directory, foreign.file)} exists and wasn't written by this command. Move it, or choose another directory with --out.`,
    );
  }
  const changed = files.filter(
    (entry) => !managed.has(entry.file) || !isUpToDate(directory, entry),
  );
  const kept = new Set(files.filter((entry) => !changed.includes(entry)).map(({ file }) => file));
  for (const name of managed) {
    if (!kept.has(name)) fs.rmSync(path.join(directory, name), { force: true });
  }
  // Write the index first, so that the next run recognizes the files of an interrupted run.
  fs.writeFileSync(list, files.map(({ file }) => `${file}\n`).join(""));
  for (const { file, text, manifest } of changed) {
    const mode = manifest.confidential ? 0o600 : 0o644;
    fs.writeFileSync(path.join(directory, file), text, { mode, flag: "wx" });
  }
}

// Returns true if the file already has this content. Reading a file is ten times as fast as rewriting it.
function isUpToDate(directory: string, { file, text, manifest }: ManifestFile): boolean {
  if (manifest.confidential) return false;
  const found = fs.lstatSync(path.join(directory, file), { throwIfNoEntry: false });
  if (found?.isFile() !== true || (found.mode & 0o777) !== 0o644) return false;
  return fs.readFileSync(path.join(directory, file), "utf8") === text;
}

/**
 * Keeps each StatefulSet's `volumeClaimTemplates` as previously written to `directory`, because the field is immutable.
 * The PVCs have separate manifests, through which they are expanded.
 */
export function preserveClaimTemplates(
  directory: string,
  files: readonly ManifestFile[],
): ManifestFile[] {
  return files.map((file) => {
    const { content } = file.manifest;
    const filePath = path.join(directory, file.file);
    if (!isKind(content, "StatefulSet") || !fs.existsSync(filePath)) return file;
    const previous = getClaimTemplates(readYaml(filePath));
    if (previous.length === 0 || joinNames(previous) !== joinNames(getClaimTemplates(content))) {
      return file;
    }
    const spec = { ...content.spec, volumeClaimTemplates: previous };
    const kept = { ...content, spec };
    return { ...file, manifest: { ...file.manifest, content: kept }, text: toYaml(kept) };
  });
}

function getClaimTemplates(statefulSet: StatefulSet): PersistentVolumeClaim[] {
  return listKnownItems(statefulSet.spec?.volumeClaimTemplates);
}

function joinNames(templates: readonly PersistentVolumeClaim[]): string {
  return templates.map(getName).join();
}
