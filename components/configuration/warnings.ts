// Warnings about settings whose effect may differ from what the user expects.
import * as pulumi from "@pulumi/pulumi";
import { formatSecretViolation, formatViolation, getIfKnown, isDeferred } from "../validation";
import { findConnectionPool, type PoolSettings, recognizableConnections } from "./connectionPools";
import { getSyntax, toText } from "./encoding";
import { parseOnecfgKey } from "./keyPath";
import { isOnedList, type ResolvedSetting, SettingAction } from "./settings";
import { describeAmbiguity } from "./shellWord";

interface EffectSettings extends PoolSettings {
  readonly pod: { readonly volumes: readonly { readonly mountPath?: string }[] };
}

/** Returns the warnings that need no Output's value. */
export function listEffectWarnings(settings: EffectSettings): string[] {
  const mountPaths = settings.pod.volumes.flatMap(({ mountPath }) => mountPath ?? []);
  return settings.configurationChanges
    .flatMap((setting) => {
      const value = getIfKnown(setting.value);
      return [
        checkListReplacement(setting),
        ...(value === undefined
          ? []
          : [
              checkShellValue(setting, value),
              checkConfinement(setting, toText(value), mountPaths),
            ]),
      ];
    })
    .concat(checkSmallPool(settings))
    .filter((warning) => warning !== undefined);
}

/** Logs the warnings about values for shell files that are secret or Outputs, once they are known. */
export function logDeferredWarnings(
  settings: readonly ResolvedSetting[],
  resource?: pulumi.Resource,
): void {
  for (const setting of settings) {
    if (getSyntax(setting.file) !== "shell" || !isDeferred(setting.value)) continue;
    pulumi.output(setting.value).apply((value) => {
      const warning = checkShellValue(setting, value);
      if (warning !== undefined) void pulumi.log.warn(warning, resource);
    });
  }
}

function checkShellValue(
  { file, input, secretKey }: ResolvedSetting,
  value: string,
): string | undefined {
  const isSecret = secretKey !== undefined;
  const violation =
    getSyntax(file) === "shell" ? describeAmbiguity(toText(value), isSecret) : undefined;
  if (violation === undefined) return undefined;
  const property = `${input}.value`;
  return isSecret
    ? formatSecretViolation(property, violation)
    : formatViolation(property, value, violation);
}

function checkListReplacement(setting: ResolvedSetting): string | undefined {
  if (setting.action !== SettingAction.Set || !isOnedList(setting)) return undefined;
  const violation =
    'is a list, and the action "set" replaces all of its values, including the packaged ones. To add a value, use `action: "ins"`.';
  return formatViolation(`${setting.input}.path`, setting.path, violation);
}

function checkConfinement(
  { file, path, input }: ResolvedSetting,
  text: string,
  mountPaths: readonly string[],
): string | undefined {
  const key = parseOnecfgKey(path).levels.at(-1) ?? "";
  const format = (violation: string) => formatViolation(`${input}.value`, text, violation);
  const isIn = (...directories: string[]) =>
    directories.some((directory) => `${text}/`.startsWith(`${directory}/`));
  if (file.endsWith("/sunstone-server.conf")) {
    if (key === "sunstone_prepend" && text !== "") {
      return format(
        "has no effect, because Sunstone's container runs no commands. Remove it, and set variables with `pod.env`.",
      );
    }
    if (key === "tmpdir" && !isIn("/var/tmp", ...mountPaths)) {
      return format(
        "isn't shared with oned, so uploads are kept below /var/tmp, which the datastores' SAFE_DIRS must list. To use this directory, mount it in `fireedge` and `oned` with `pod.volumes`.",
      );
    }
  }
  const isReadAtStart = [":one_cert", ":one_key", "EXECUTABLE"].includes(key);
  return isReadAtStart && isIn("/var/lib/one") && !isIn("/var/lib/one/remotes", ...mountPaths)
    ? format(
        "is on the data volume, which the preflight pod, OneFlow and OneGate can't read. Add the file with `configFiles` or `pod.volumes`, and use that path.",
      )
    : undefined;
}

function checkSmallPool(settings: PoolSettings): string | undefined {
  const pool = findConnectionPool(settings);
  if (pool === undefined || pool.total >= recognizableConnections) return undefined;
  const violation = `is so low that a restore from another stack can't detect that this database is in use. Give oned.conf and monitord.conf at least ${recognizableConnections} connections in total.`;
  return formatViolation(pool.property, pool.value, violation);
}
