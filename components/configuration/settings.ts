import type * as pulumi from "@pulumi/pulumi";
import {
  type DaemonSettings,
  getDaemonSettings,
  listEnabledDaemons,
  listOptInDaemons,
} from "../daemons";
import {
  checkInput,
  formatViolation,
  packagedDrivers,
  type Problems,
  rejectSecret,
  type Rule,
} from "../validation";
import { getValueRule, getSyntax } from "./encoding";
import { isKeyWithin, onecfgKeyRule, parseOnecfgKey } from "./keyPath";
import { checkPackagedFile, checkPackagedKey, suggestFullPath } from "./packagedFiles";
import { checkReservedKey } from "./reservedKeys";

/** Actions of `onecfg patch` on a key. */
export const SettingAction = {
  /** Changes the value of a key that exists in the packaged file. */
  Set: "set",
  /** Adds a key that the packaged file doesn't have, or an element to a list. */
  Insert: "ins",
  /** Removes a key, or an element from a list. */
  Remove: "rm",
} as const;
export type SettingAction = (typeof SettingAction)[keyof typeof SettingAction];

/** A change to an OpenNebula configuration file, applied with `onecfg patch` each time the pod starts. */
export interface Setting {
  /** Path of a file under /etc/one or /var/lib/one/remotes/etc, such as "/etc/one/oned.conf". */
  file: string;
  /**
   * Key in onecfg notation, with "/" between levels: "LOG/DEBUG_LEVEL", ":log/:level", "server 1/:host" or
   * 'VM_MAD/"kvm"/THREADS'. Keys that the component relies on, such as ports, are rejected.
   */
  path: string;
  /**
   * New value, without the file's quotes or escapes. Numbers and booleans keep their type, as do JSON arrays and objects
   * in YAML files. Anything else is a string. With action "rm", this is the list element to remove, such as one
   * VM_RESTRICTED_ATTR. Omit it to remove the key.
   */
  value?: pulumi.Input<string>;
  /** "set" changes an existing key, "ins" adds a key, and "rm" removes one. Default: "set". */
  action?: SettingAction;
  /** Whether to store the value in a Secret instead of a ConfigMap. Required for a Pulumi secret. Default: false. */
  secret?: boolean;
}

export interface ResolvedSetting extends Setting {
  readonly action: SettingAction;
  /** Whether the line goes into the Secret, because its value is secret or it must follow such a line. */
  readonly secret: boolean;
  /** Path of the input that the setting comes from, such as "settings[2]". */
  readonly input: string;
  /** The Secret's key for the plain value. Set only if the value is secret. */
  readonly secretKey?: string | undefined;
  /** Whether the value is always a string, or always JSON. Default: its text decides. */
  readonly format?: "text" | "json";
}

const fileRule: Rule<string> = (value) =>
  /^(\/etc\/one|\/var\/lib\/one\/remotes\/etc)(\/[A-Za-z0-9._-]+)+$/.test(value) &&
  !/\/\.{1,2}(\/|$)/.test(value)
    ? undefined
    : /^[\w.-]+\.(conf|yaml)$/.test(value)
      ? `is not an OpenNebula configuration file. Use the full path, "${suggestFullPath(value)}".`
      : "is not an OpenNebula configuration file. Use a path under /etc/one or /var/lib/one/remotes/etc.";

export function resolveSettingList(
  problems: Problems,
  settings: readonly Setting[] = [],
  hasReplicas = false,
): ResolvedSetting[] {
  const secretKeys: string[] = [];
  const resolved = settings.map((setting, index) => {
    const input = `settings[${index}]`;
    checkKey(problems, input, setting, hasReplicas);
    const { action = SettingAction.Set, secret = false } = setting;
    if (setting.value === undefined) {
      const violation = "requires `value`. Set it, or use `action: rm`.";
      if (action !== SettingAction.Remove) {
        problems.add(`${input}.action`, action, violation, "Required");
      }
      return { ...setting, action, secret, input };
    }
    const rule = { rule: getValueRule(setting.file), isSecret: secret };
    const value = checkInput(problems, `${input}.value`, setting.value, rule);
    if (!secret) {
      const advice = "would be stored in a ConfigMap. Set `secret: true` on the setting.";
      const property = `settings: ${setting.file} ${setting.path}`;
      return { ...setting, action, secret, input, value: rejectSecret(property, value, advice) };
    }
    const key = getSecretKey(setting);
    const count = secretKeys.filter((other) => other === key).length;
    secretKeys.push(key);
    const secretKey = count === 0 ? key : `${key}.${count + 1}`;
    return { ...setting, action, secret, input, value, secretKey };
  });
  return propagateSecrecy(resolved.map(upcaseKey));
}

/** Returns true if a setting names a key that oned.conf repeats for each element of a list. */
export function isOnedList({ file, path }: Setting): boolean {
  return (
    getSyntax(file) === "oned" && /^\w+_ATTR(IBUTE)?$/i.test(parseOnecfgKey(path).levels.join("/"))
  );
}

// oned ignores the case of keys, but onecfg would append a lowercase key, which the packaged one then overrides.
function upcaseKey(setting: ResolvedSetting): ResolvedSetting {
  const { levels } = parseOnecfgKey(setting.path);
  const isKey = (level: string, index: number) =>
    /^\w+$/.test(level) && (index === 0 || index === levels.length - 1);
  const path = levels
    .map((level, index) => (isKey(level, index) ? level.toUpperCase() : level))
    .join("/");
  if (getSyntax(setting.file) !== "oned" || path === levels.join("/")) return setting;
  if (setting.action === SettingAction.Remove) return { ...setting, path };
  // Appending to a list has worked with either action.
  return {
    ...setting,
    path,
    action: isOnedList(setting) ? SettingAction.Insert : SettingAction.Set,
  };
}

/** Returns the Secret's key for a setting's value, such as "oneflow-server.conf.log.level". */
export function getSecretKey({ file, path }: Pick<Setting, "file" | "path">): string {
  const levels = parseOnecfgKey(path).levels.map((level) =>
    level.replaceAll(/^:|"/g, "").replaceAll(/[^\w-]/g, "_"),
  );
  return [file.split("/").at(-1), ...levels].join(".").slice(0, 240);
}

/**
 * Marks a setting as secret if it follows a secret setting of the same key. The pod applies the ConfigMap before the
 * Secret, so this keeps the two in order.
 */
export function propagateSecrecy(settings: readonly ResolvedSetting[]): ResolvedSetting[] {
  const secretSettings: ResolvedSetting[] = [];
  return settings.map((setting) => {
    const { file, path } = setting;
    const followsSecret = secretSettings.some(
      (other) =>
        other.file === file && (isKeyWithin(other.path, path) || isKeyWithin(path, other.path)),
    );
    if (!setting.secret && !followsSecret) return setting;
    const secretSetting = { ...setting, secret: true };
    secretSettings.push(secretSetting);
    return secretSetting;
  });
}

/** Returns warnings about files and keys that this OpenNebula version probably doesn't have. */
export function warnAboutUnknownSettings(
  version: string,
  settings: readonly ResolvedSetting[],
  daemons: DaemonSettings,
  addedFiles: readonly string[] = [],
): readonly string[] {
  const additionalFiles = listOptInDaemons(daemons)
    .flatMap(({ configuration }) => configuration?.file ?? [])
    .concat(addedFiles);
  return settings.flatMap(({ file, path, input: property }) => {
    const fileViolation = checkPackagedFile(version, file, additionalFiles);
    if (fileViolation !== undefined) {
      return [formatViolation(`${property}.file`, file, fileViolation)];
    }
    const keyViolation = checkPackagedKey(version, file, path);
    return keyViolation === undefined
      ? []
      : [formatViolation(`${property}.path`, path, keyViolation)];
  });
}

/** Returns which kinds of custom drivers the user's settings declare. */
export function findDeclaredDrivers(settings: readonly Setting[] = []): DeclaredDrivers {
  const packaged = packagedDrivers.join("|");
  const declares = (file: string, block: string): boolean =>
    settings.some(
      ({ action, ...setting }) =>
        action !== SettingAction.Remove &&
        setting.file === file &&
        new RegExp(`^${block}($|/(?!"?(${packaged})"?(/|$)))`).test(setting.path),
    );
  return {
    im: declares("/etc/one/monitord.conf", "IM_MAD"),
    vm: declares("/etc/one/oned.conf", "VM_MAD"),
  };
}

/** The kinds of custom drivers that the user has declared. */
export interface DeclaredDrivers {
  /** True if monitord.conf declares a custom monitoring driver. */
  readonly im: boolean;
  /** True if oned.conf declares a custom virtualization driver. */
  readonly vm: boolean;
}

/** A configuration key that an input sets. */
export interface ArgumentKey {
  readonly file: string;
  readonly path: string;
  /** Path of the input, such as "showback.costs.cpu". */
  readonly argument: string;
}

/** Rejects a key in `settings` that an input also sets, because one value would silently override the other. */
export function rejectConflictingSettings(
  problems: Problems,
  settings: readonly ResolvedSetting[],
  keys: readonly ArgumentKey[],
): void {
  for (const { file, path, argument } of keys) {
    const index = settings.findIndex(
      (setting) =>
        setting.file === file &&
        (isKeyWithin(path, setting.path) || isKeyWithin(setting.path, path)),
    );
    if (index < 0) continue;
    const violation = `is also set by \`${argument}\`. Remove one of the two.`;
    problems.add(`settings[${index}].path`, settings[index]?.path, violation, "Conflict");
  }
}

function checkKey(
  problems: Problems,
  property: string,
  { file, path }: Setting,
  hasReplicas: boolean,
): void {
  problems.check(`${property}.file`, file, fileRule);
  problems.check(`${property}.path`, path, onecfgKeyRule(getSyntax(file) === "oned"));
  problems.check(`${property}.path`, path, (key) => checkReservedKey(file, key, hasReplicas));
}

export interface LogSettings extends DaemonSettings {
  readonly configurationChanges: readonly ResolvedSetting[];
}

/** Lists the settings for the daemons' log levels. */
export function listLogSettings(settings: DaemonSettings): ResolvedSetting[] {
  return listEnabledDaemons(settings).flatMap(({ name, key, configuration }) => {
    const { logLevel } = getDaemonSettings(settings.services, name);
    if (configuration?.log === undefined || logLevel === undefined) return [];
    const { file, log } = configuration;
    const setting = { file, path: log.path, value: String(logLevel), action: SettingAction.Set };
    return [{ ...setting, secret: false, input: `services.${key}.logLevel` }];
  });
}

/** Rejects a `logLevel` that `settings` also sets. */
export function checkLogLevels(
  problems: Problems,
  { configurationChanges, ...daemons }: LogSettings,
): void {
  for (const { name, key, configuration } of listEnabledDaemons(daemons)) {
    const { logLevel } = getDaemonSettings(daemons.services, name);
    const { file, log } = configuration ?? {};
    if (log === undefined || logLevel === undefined) continue;
    const index = configurationChanges.findIndex(
      (setting) => setting.file === file && isKeyWithin(log.path, setting.path),
    );
    if (index < 0) continue;
    const violation = `is also set by \`settings[${index}]\`. Remove one of the two.`;
    problems.add(`services.${key}.logLevel`, logLevel, violation, "Conflict");
  }
}
