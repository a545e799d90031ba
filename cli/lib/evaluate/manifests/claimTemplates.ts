import * as fs from "node:fs";
import * as path from "node:path";
import { kindOf } from "../../kubernetes/objectMeta";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../util/json";
import { toYaml } from "../../yaml/dump";
import { readYaml } from "../../yaml/projectFile";
import type { ManifestFile } from "./files";

/**
 * Keeps the claims in a StatefulSet as the folder has them: Kubernetes refuses another size there. The claims have manifests of
 * their own, by which they grow.
 */
export function withFormerClaims(folder: string, files: readonly ManifestFile[]): ManifestFile[] {
  return files.map((file) => {
    const { content } = file.manifest;
    const place = path.join(folder, file.file);
    if (kindOf(content) !== "StatefulSet" || !fs.existsSync(place)) return file;
    const former = claimsIn(readYaml(place));
    if (former.length === 0 || namesOf(former) !== namesOf(claimsIn(content))) return file;
    const spec = { ...objectAt(content, "spec"), volumeClaimTemplates: former };
    const kept = { ...content, spec };
    return { ...file, manifest: { ...file.manifest, content: kept }, text: toYaml(kept) };
  });
}

function claimsIn(statefulSet: JsonObject): JsonObject[] {
  return objectsAt(statefulSet, "spec", "volumeClaimTemplates");
}

function namesOf(claims: readonly JsonObject[]): string {
  return claims.map((claim) => textAt(claim, "metadata", "name") ?? "").join();
}
