import { createHash } from "node:crypto";
import type { Api } from "../../../lib/kubernetes/client";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../lib/util/json";
import type { Subject } from "../context";

/** Packaged files by path, with the version that has them. */
export interface Packaged {
  readonly version: string;
  readonly digests: ReadonlyMap<string, string>;
}

/** The user's files as arguments of the twin, where a secret one is an empty script. */
export async function ownDrivers(api: Api, { args, namespace }: Subject): Promise<JsonObject[]> {
  return Promise.all(
    objectsAt(args, "remotes").map(async (file) => {
      const { path = "", executable = false } = file;
      const content = (await contentOf(api, namespace, file)) ?? "#!/bin/sh\n";
      return { path, executable, content };
    }),
  );
}

async function contentOf(
  api: Api,
  namespace: string,
  file: JsonObject,
): Promise<string | undefined> {
  const name = textAt(file, "existingConfigMap");
  if (file["secret"] === true) return undefined;
  if (name === undefined) return textAt(file, "content");
  const found = await api.find({ apiVersion: "v1", kind: "ConfigMap", name, namespace });
  const key = textAt(file, "key") ?? textAt(file, "path")?.split("/").at(-1) ?? "";
  return textAt(objectAt(found, "data"), key);
}

const folder = "/usr/share/opennebula-kubernetes/remotes";

/** Shell command that prints the version and the digests of packaged files. */
export function digestCommand(paths: readonly string[]): string[] {
  const script = `cd ${folder} && cat VERSION && { sha256sum -- "$@" 2>/dev/null || true; }`;
  return ["bash", "-c", script, "bash", ...(paths.length === 0 ? ["VERSION"] : paths)];
}

/** Reads the output of that command. */
export function packagedIn(output: string): Packaged {
  const [version = "", ...lines] = output.trim().split("\n");
  const digests = lines.map((line) => {
    const [digest = "", path = ""] = line.split(/ [ *]/);
    return [path, digest] as const;
  });
  return { version, digests: new Map(digests) };
}

/** Sentences about the user's files that aren't what the new package has. */
export function driverSentences(
  files: readonly JsonObject[],
  before: Packaged,
  after: Packaged,
): string[] {
  return files.flatMap((file) => {
    const path = textAt(file, "path") ?? "";
    const own = createHash("sha256")
      .update(textAt(file, "content") ?? "")
      .digest("hex");
    const [former, next] = [before.digests.get(path), after.digests.get(path)];
    if (next === undefined && former !== undefined) {
      return [`Your \`${path}\` replaces a file that ${after.version} no longer has.`];
    }
    if (next === undefined || next === own) return [];
    const news =
      next === former ? "" : `, which has changed since ${before.version}: compare the two`;
    return [`Your \`${path}\` differs from the new package's${news}.`];
  });
}
