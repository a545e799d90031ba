import { isUtf8 } from "node:buffer";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  buildAutonamedMetadata,
  buildMount,
  createFilesConfigMap,
  getResourcePrefix,
  getContentOptions,
  type Scope,
} from "../kubernetes";
import type { PodPart } from "../pod";
import { CodedError } from "../util";
import { maxObjectBytes } from "./directory";
import { type FileInput, getSizeViolation, type RemotesFileSettings } from "./settings";

type KeyToPath = k8s.types.input.core.v1.KeyToPath & { readonly path: string };

/** The volume that provides the custom files to the pod. */
export interface FilesPart extends PodPart {
  /** Names of the objects that hold the files. A name changes with its object's content. */
  readonly names: readonly pulumi.Input<string>[];
}

/** A ConfigMap or Secret, and the files that it holds. */
interface Source {
  readonly kind: "configMap" | "secret";
  readonly name: pulumi.Input<string>;
  readonly items: KeyToPath[];
  readonly optional?: true;
}

const executableMode = 0o550;

/**
 * Stores an input's files in ConfigMaps and Secrets, and projects each file to its path in the `prepare` container. With
 * `component`, the objects are copies for that pod, which reports a missing object of the user by itself.
 */
export function createFiles(
  scope: Scope,
  input: FileInput,
  files: readonly RemotesFileSettings[],
  component?: string,
): FilesPart {
  if (files.length === 0) return { names: [] };
  const directory = input === "remotes" ? input : "config-files";
  const stored = [false, true].flatMap((secret) => {
    const resource = `${getResourcePrefix(scope, component)}${secret ? "-secret" : ""}-${directory}`;
    return groupFiles(files.filter((file) => file.secret === secret)).flatMap((group, index) => {
      const name = index === 0 ? resource : `${resource}-${index}`;
      return group.length === 0 ? [] : storeFiles(scope, name, input, group, component);
    });
  });
  const existing = files.flatMap((file): Source[] => {
    const { existingSecret, existingConfigMap } = file;
    const name = existingSecret ?? existingConfigMap;
    const kind = existingSecret === undefined ? "configMap" : "secret";
    const items = [toItem(file, file.key)];
    return name === undefined ? [] : [{ kind, name, items, ...(component && { optional: true }) }];
  });
  const sources = [...stored, ...existing];
  const projections = sources.map(({ kind, ...source }) => ({ [kind]: source }));
  const volume = `own-${directory}`;
  const mount = buildMount(volume, directory);
  const secretPaths = sources
    .filter(({ kind }) => kind === "secret")
    .flatMap(({ items }) => items.map(({ path }) => `${mount.mountPath}/${path}`));
  return {
    names: sources.map(({ name }) => name),
    volumes: [{ name: volume, projected: { defaultMode: 0o440, sources: projections } }],
    prepare: { volumeMounts: [mount] },
    secrets: secretPaths,
  };
}

/** Groups the files by object. The first has those with `content`, whose size may be unknown yet. */
function groupFiles(files: readonly RemotesFileSettings[]): RemotesFileSettings[][] {
  const groups = [files.filter(({ content }) => content !== undefined)];
  let size = Infinity;
  for (const file of files) {
    if (file.bytes === undefined) continue;
    size += file.bytes.length;
    if (size > maxObjectBytes) {
      groups.push([]);
      size = file.bytes.length;
    }
    groups.at(-1)?.push(file);
  }
  return groups;
}

function storeFiles(
  scope: Scope,
  resource: string,
  input: FileInput,
  files: readonly RemotesFileSettings[],
  component: string | undefined,
): Source {
  const metadata = buildAutonamedMetadata(scope, component);
  const items = files.map((file) => toItem(file, toKey(file.path)));
  const isSecret = files.some(({ secret }) => secret);
  const isBinary = ({ bytes }: RemotesFileSettings) =>
    bytes && (!isUtf8(bytes) || bytes.includes(0));
  const binaries = files
    .filter(isBinary)
    .map(({ path, bytes }) => [toKey(path), bytes?.toString("base64") ?? ""] as const);
  const binaryData = binaries.length === 0 ? undefined : Object.fromEntries(binaries);
  const texts = files.filter((file) => !isBinary(file));
  const data = buildData(input, texts, isSecret ? "Secret" : "ConfigMap");
  if (!isSecret) {
    const configMap = createFilesConfigMap(scope, resource, metadata, data, binaryData);
    return { kind: "configMap", name: configMap.metadata.name, items };
  }
  const args = {
    metadata,
    stringData: pulumi.secret(data),
    ...(binaryData && { data: binaryData }),
  };
  const secret = new k8s.core.v1.Secret(resource, args, getContentOptions(scope));
  return { kind: "secret", name: secret.metadata.name, items };
}

function toItem(file: RemotesFileSettings, key: string): KeyToPath {
  return { key, path: file.path, ...(file.executable ? { mode: executableMode } : {}) };
}

// Converts a file path to a ConfigMap key. Keys cannot contain "/", so ".." is used, which no valid path contains.
function toKey(path: string): string {
  return path.replaceAll("/", "..");
}

function buildData(
  input: FileInput,
  files: readonly RemotesFileSettings[],
  kind: string,
): pulumi.Output<Record<string, string>> {
  const contents = files.map(({ content, bytes }) => content ?? bytes?.toString() ?? "");
  return pulumi.all(contents).apply((texts) => {
    const violation = getSizeViolation(texts, kind);
    if (violation !== undefined) throw new CodedError("RemotesTooLarge", `${input}: ${violation}`);
    return Object.fromEntries(files.map(({ path }, index) => [toKey(path), texts[index] ?? ""]));
  });
}
