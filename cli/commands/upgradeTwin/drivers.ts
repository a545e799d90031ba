import { createHash } from "node:crypto";
import { fileRoots } from "../../../components/remotes";
import type { KubeApi } from "../../lib/kubernetes/client";
import { type JsonObject, getObjects, getString } from "../../lib/util/json";
import type { UpgradeTarget } from "./targets";

/** SHA-256 digests of the driver files that an OpenNebula version ships, by path. */
export interface PackagedDrivers {
  readonly version: string;
  readonly digests: ReadonlyMap<string, string>;
}

/**
 * Returns `remotes` or `configFiles` for the clone. Secret drivers are replaced with an empty script. Secret directories and
 * configuration files are omitted, so that the packaged ones apply.
 */
export async function readCustomFiles(
  api: KubeApi,
  { args, namespace }: UpgradeTarget,
  input: "remotes" | "configFiles",
): Promise<JsonObject[]> {
  const isOmitted = (file: JsonObject): boolean =>
    isSecretFile(file) &&
    ("directory" in file ||
      input === "configFiles" ||
      (getString(file, "path") ?? "").startsWith("etc/"));
  const entries = getObjects(args, input).filter((file) => !isOmitted(file));
  const files = entries.map(async (file) => {
    if ("directory" in file) return file;
    const { path = "", executable = false } = file;
    const content = file["secret"] === true ? undefined : await readContent(api, namespace, file);
    return { path, executable, content: content ?? "#!/bin/sh\n" };
  });
  return Promise.all(files);
}

function isSecretFile(file: JsonObject): boolean {
  return file["secret"] === true || "existingSecret" in file;
}

/** Returns true if a setting edits a file that the clone doesn't get. */
export function editsSecretFile(args: JsonObject, setting: JsonObject): boolean {
  return Object.entries(fileRoots).some(([input, root]) =>
    getObjects(args, input)
      .filter(isSecretFile)
      .some((file) =>
        `${getString(setting, "file") ?? ""}/`.startsWith(
          `${root}/${getString(file, "path") ?? ""}/`,
        ),
      ),
  );
}

async function readContent(api: KubeApi, namespace: string, file: JsonObject) {
  const name = getString(file, "existingConfigMap");
  if (name === undefined) return getString(file, "content");
  const configMap = await api.find({ apiVersion: "v1", kind: "ConfigMap", name, namespace });
  const key = getString(file, "key") ?? getString(file, "path")?.split("/").at(-1) ?? "";
  return getString(configMap, "data", key);
}

const remotesDirectory = "/usr/share/opennebula-kubernetes/remotes";

/** Builds a command that prints the OpenNebula version and the digests of the packaged files. */
export function buildDigestCommand(paths: readonly string[]): string[] {
  const script = `cd ${remotesDirectory} && cat VERSION && { sha256sum -- "$@" 2>/dev/null || true; }`;
  return ["bash", "-c", script, "bash", ...(paths.length === 0 ? ["VERSION"] : paths)];
}

/** Parses the output of the command from `buildDigestCommand`. */
export function parseDriverDigests(output: string): PackagedDrivers {
  const [version = "", ...lines] = output.trim().split("\n");
  const digests = lines.map((line) => {
    const [digest = "", path = ""] = line.split(/ [ *]/);
    return [path, digest] as const;
  });
  return { version, digests: new Map(digests) };
}

/** Returns a message for each custom driver file that differs from the file in the new package. */
export function describeDriverChanges(
  files: readonly JsonObject[],
  before: PackagedDrivers,
  after: PackagedDrivers,
): string[] {
  return files.flatMap((file) => {
    const [path = "", content = ""] = [getString(file, "path"), getString(file, "content")];
    const custom = createHash("sha256").update(content).digest("hex");
    const [previous, next] = [before.digests.get(path), after.digests.get(path)];
    if (next === undefined && previous !== undefined) {
      return [`Your \`${path}\` replaces a file that ${after.version} no longer includes.`];
    }
    if (next === undefined || next === custom) return [];
    const note =
      next === previous ? "" : `, which has changed since ${before.version}: compare the two`;
    return [`Your \`${path}\` differs from the packaged file${note}.`];
  });
}
