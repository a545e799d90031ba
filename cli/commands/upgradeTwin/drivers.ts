import { createHash } from "node:crypto";
import { fileRoots, type RemotesFile } from "../../../components/remotes";
import type { KubeApi } from "../../lib/kubernetes/client";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import { listKnownItems, type SerializedFields } from "../../lib/util/serialized";
import type { UpgradeTarget } from "./targets";

/** An entry of `remotes` or `configFiles`. */
export type CustomFile = SerializedFields<RemotesFile>;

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
  input: keyof typeof fileRoots,
): Promise<CustomFile[]> {
  const isOmitted = (file: CustomFile): boolean =>
    isSecretFile(file) &&
    (file.directory !== undefined ||
      input === "configFiles" ||
      (file.path ?? "").startsWith("etc/"));
  const entries = listKnownItems(args[input]).filter((file) => !isOmitted(file));
  const files = entries.map(async (file) => {
    if (file.directory !== undefined) return file;
    const { path = "", executable = false } = file;
    const content = file.secret === true ? undefined : await readContent(api, namespace, file);
    return { path, executable, content: content || "#!/bin/sh\n" };
  });
  return Promise.all(files);
}

function isSecretFile(file: CustomFile): boolean {
  return file.secret === true || file.existingSecret !== undefined;
}

/** Returns true if the clone doesn't get the file at `path`, which a setting edits. */
export function editsSecretFile(args: FrontEndInputs, path = ""): boolean {
  return (["remotes", "configFiles"] as const).some((input) =>
    listKnownItems(args[input])
      .filter(isSecretFile)
      .some((file) => `${path}/`.startsWith(`${fileRoots[input]}/${file.path ?? ""}/`)),
  );
}

async function readContent(api: KubeApi, namespace: string, file: CustomFile) {
  const name = file.existingConfigMap;
  if (!name) return file.content;
  const configMap = await api.find({ apiVersion: "v1", kind: "ConfigMap", name, namespace });
  const key = file.key || file.path?.split("/").at(-1) || "";
  return configMap?.data?.[key];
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
  files: readonly CustomFile[],
  before: PackagedDrivers,
  after: PackagedDrivers,
): string[] {
  return files.flatMap((file) => {
    const { path = "", content = "" } = file;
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
