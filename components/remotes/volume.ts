import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  buildAutonamedMetadata,
  buildMount,
  type Scope,
  createFilesConfigMap,
} from "../kubernetes";
import type { PodPart } from "../pod";
import { CodedError } from "../util";
import { checkDeferredInput, formatSecretViolation, isDeferred } from "../validation";
import { getSizeViolation, remotesContentRule, type RemotesFileSettings } from "./settings";

type KeyToPath = k8s.types.input.core.v1.KeyToPath;
type Projection = k8s.types.input.core.v1.VolumeProjection;

/** The volume that provides the custom files to the pod. */
export interface RemotesPart extends PodPart {
  /** Names of the objects that hold the files. A name changes with its object's content. */
  readonly names: readonly pulumi.Input<string>[];
}

const executableMode = 0o550;

/** Stores the files in a ConfigMap and a Secret, and projects each file to its path in the `prepare` container. */
export function createRemotes(scope: Scope, remotes: readonly RemotesFileSettings[]): RemotesPart {
  if (remotes.length === 0) return { names: [] };
  const { name, opts } = scope;
  const metadata = buildAutonamedMetadata(scope);
  const inlineFiles = remotes.filter(({ content }) => content !== undefined);
  const plainFiles = inlineFiles.filter(({ secret }) => !secret);
  const secretFiles = inlineFiles.filter(({ secret }) => secret);
  const sources: Projection[] = [];
  const names: pulumi.Input<string>[] = [];
  const addSource = (kind: keyof Projection, source: pulumi.Input<string>, items: KeyToPath[]) => {
    sources.push({ [kind]: { name: source, items } });
    names.push(source);
  };
  if (plainFiles.length > 0) {
    const data = buildData(plainFiles, "ConfigMap");
    const configMap = createFilesConfigMap(scope, `${name}-remotes`, metadata, data);
    addSource("configMap", configMap.metadata.name, plainFiles.map(toInlineItem));
  }
  if (secretFiles.length > 0) {
    const stringData = pulumi.secret(buildData(secretFiles, "Secret"));
    const secret = new k8s.core.v1.Secret(`${name}-secret-remotes`, { metadata, stringData }, opts);
    addSource("secret", secret.metadata.name, secretFiles.map(toInlineItem));
  }
  for (const file of remotes) {
    const items = [toItem(file, file.key)];
    if (file.existingConfigMap !== undefined) addSource("configMap", file.existingConfigMap, items);
    if (file.existingSecret !== undefined) addSource("secret", file.existingSecret, items);
  }
  const volume = "own-remotes";
  const mount = buildMount(volume, "remotes");
  return {
    names,
    volumes: [{ name: volume, projected: { defaultMode: 0o440, sources } }],
    prepare: { volumeMounts: [mount] },
  };
}

function toItem(file: RemotesFileSettings, key: string): KeyToPath {
  return { key, path: file.path, ...(file.executable ? { mode: executableMode } : {}) };
}

function toInlineItem(file: RemotesFileSettings): KeyToPath {
  return toItem(file, toKey(file.path));
}

// Converts a file path to a ConfigMap key. Keys cannot contain "/", so ".." is used, which no valid path contains.
function toKey(path: string): string {
  return path.replaceAll("/", "..");
}

function buildData(
  files: readonly RemotesFileSettings[],
  kind: string,
): pulumi.Output<Record<string, string>> {
  return pulumi.all(files.map(getCheckedContent)).apply((texts) => {
    const violation = getSizeViolation(texts, kind);
    if (violation !== undefined) throw new CodedError("RemotesTooLarge", `remotes: ${violation}`);
    return Object.fromEntries(files.map(({ path }, index) => [toKey(path), texts[index] ?? ""]));
  });
}

// Returns a file's content, and rejects a Pulumi secret without `secret: true`, which would end up in a ConfigMap.
function getCheckedContent(file: RemotesFileSettings): pulumi.Output<string> {
  const { path, secret, content = "" } = file;
  const output = pulumi.output(content);
  if (!isDeferred(content)) return output;
  const property = `remotes: ${path}`;
  const checked = checkDeferredInput(property, pulumi.secret(output), remotesContentRule);
  if (secret) return checked;
  return pulumi
    .all([pulumi.unsecret(checked), pulumi.isSecret(output)])
    .apply(([text, isSecret]) => {
      if (!isSecret) return text;
      const violation =
        "is a Pulumi secret, but would be stored in a ConfigMap. Set `secret: true` on the file.";
      throw new CodedError("SecretInConfigMap", formatSecretViolation(property, violation));
    });
}
