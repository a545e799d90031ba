// The ConfigMap and the Secret with the lines that docker/library/configuration/settings.sh passes to `onecfg patch`.
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  buildAutonamedMetadata,
  buildMount,
  buildSecretVolume,
  createSecret,
  getResourcePrefix,
  getContentOptions,
  type Scope,
} from "../kubernetes";
import { encodeValue, getSyntax } from "./encoding";
import { parseOnecfgKey } from "./keyPath";
import { listServerAuthMounts } from "./serverAuth";
import { propagateSecrecy, type ResolvedSetting } from "./settings";
import { logDeferredWarnings } from "./warnings";

/** Creates the objects with the settings, and mounts them in `prepare`. With `component`, they are copies for that pod. */
export function createPatch(scope: Scope, changes: readonly ResolvedSetting[], component?: string) {
  if (changes.length === 0) return {};
  if (component === undefined) logDeferredWarnings(changes, scope.opts.parent);
  const prefix = getResourcePrefix(scope, component);
  const ordered = propagateSecrecy(changes);
  const plain = ordered.filter(({ secret }) => !secret);
  const secret = ordered.filter((setting) => setting.secret);
  const data = {
    settings: formatSettings(plain),
    ...(secret.length > 0 && { "secret-settings": joinLines(secret.map(formatTemplate)) }),
    // The front-end's ConfigMap has no names, because an entry's index can change without any effect.
    ...(component && { names: joinLines([...plain, ...secret].map(({ input }) => input)) }),
  };
  const args = { metadata: buildAutonamedMetadata(scope, component), data };
  const { name } = new k8s.core.v1.ConfigMap(`${prefix}-settings`, args, getContentOptions(scope))
    .metadata;
  const volumes = [
    { name: "settings", configMap: { name } },
    ...(secret.length === 0 ? [] : [createSecretVolume(scope, secret, component)]),
  ];
  return {
    volumes,
    prepare: { volumeMounts: volumes.map((volume) => buildMount(volume.name)) },
    byDaemon: (daemon: string) => ({ volumeMounts: listServerAuthMounts(changes, daemon) }),
  };
}

/**
 * Creates the Secret. Its key `settings` has the complete lines, which every image reads. A handwritten Secret needs only
 * the other keys, whose plain values the pod inserts into the ConfigMap's `secret-settings`.
 */
function createSecretVolume(
  scope: Scope,
  settings: readonly ResolvedSetting[],
  component: string | undefined,
) {
  const values = settings.flatMap(({ secretKey, value }) =>
    secretKey === undefined ? [] : [[secretKey, value] as const],
  );
  const data = { settings: pulumi.secret(formatSettings(settings)), ...Object.fromEntries(values) };
  const resource = `${getResourcePrefix(scope, component)}-secret-settings`;
  return buildSecretVolume("secret-settings", createSecret(scope, resource, data, component));
}

/** Formats the input for `onecfg patch`. The result is secret if any value is. */
export function formatSettings(settings: readonly ResolvedSetting[]): pulumi.Output<string> {
  return joinLines(settings.map(formatSetting));
}

function formatSetting(setting: ResolvedSetting): pulumi.Output<string> {
  const { file, value, format, secretKey } = setting;
  return pulumi.output(value).apply((text) => {
    if (text === undefined) return formatKey(setting);
    const json = encodeValue(
      file,
      format === "text" ? JSON.stringify(text) : text,
      secretKey !== undefined,
    );
    return `${formatKey(setting)} ${json}`;
  });
}

// Formats a line with "@FORMAT:KEY" in place of a secret value.
function formatTemplate(setting: ResolvedSetting): pulumi.Input<string> {
  const { file, format, secretKey } = setting;
  if (secretKey === undefined) return formatSetting(setting);
  return `${formatKey(setting)} @${format === "json" ? format : getSyntax(file)}:${secretKey}`;
}

function formatKey({ file, action, path }: ResolvedSetting): string {
  return `${file} ${action} ${parseOnecfgKey(path).token}`;
}

function joinLines(lines: pulumi.Input<string>[]): pulumi.Output<string> {
  return pulumi.all(lines).apply((all) => all.map((line) => `${line}\n`).join(""));
}
