import type * as pulumi from "@pulumi/pulumi";
import { checkFields, type Problems, type Rule, type WithDefaults } from "../validation";
import type { Credentials } from "./settings";
import { publicKeyRule } from "./sshKeys";

/** Rotation of keys and passwords. Old and new keys are valid together, so hypervisors stay reachable throughout. */
export interface KeyRotation {
  /**
   * Generations of oneadmin's SSH key. The first is in use, and hypervisors accept all of them. To rotate, deploy [1],
   * then [1, 2], then [2]. An update that activates a key that was not listed before is rejected. Adding a number
   * generates a key, and removing the number deletes the key. Written to ~oneadmin/.ssh/authorized_keys. Default: [1].
   */
  sshKeyGenerations?: number[];
  /**
   * Generations of the front-end's SSH host key. The front-end presents the first, and hypervisors accept all of them.
   * Written to ~oneadmin/.ssh/known_hosts on the hypervisors. Default: [1]. Pod restart: sometimes.
   */
  hostKeyGenerations?: number[];
  /**
   * Generation of the hosts' monitoring keys, and of the RSA key for `encryptMonitoring`. Raising the number replaces
   * these keys in one update, and an update that lowers it is rejected. The hosts' keys also change with oneadmin's SSH
   * key. Default: 1.
   */
  monitorKeyGeneration?: number;
  /**
   * Generation of oneadmin's password. Changing the number generates a new password, which the pod writes to the
   * database when it next starts. If `credentials.oneadminPassword` is set, change that value instead. Default: 1.
   */
  oneadminPasswordGeneration?: number;
  /**
   * Generation of the password of serveradmin, the user that Sunstone, OneFlow and OneGate use to log in to oned.
   * Changing the number makes the pod rotate the password when it next starts, and 1 leaves the password unchanged.
   * Written to the *_auth files in /var/lib/one/.one. Default: 1.
   */
  serveradminGeneration?: number;
  /**
   * Generation of FireEdge's key, which protects Sunstone's sessions and console tokens. Changing the number replaces the
   * key and ends all sessions. All zones of a federation need the same number. Default: 1.
   */
  fireedgeKeyGeneration?: number;
  /**
   * Generations of the `database.bundled` password. The first is in use, and the server accepts all of them. To rotate,
   * deploy [1], then [2, 1], then [2]. An update that removes the password in use is rejected. Default: [1].
   */
  databasePasswordGenerations?: number[];
  /**
   * Generations of the generated `backup` password. The first is in use, and is exported as `backupPassword`. To
   * rotate, deploy [1], then [2, 1], then [2]. With [2, 1], the next backup opens the repository with the old password
   * and adds the new one. With [2], the old password is removed. Keep this list while backups are disabled or use a
   * custom password, so that the stack retains the generated passwords. Default: [1]. Pod restart: sometimes.
   */
  backupPasswordGenerations?: number[];
  /**
   * Previous repository password, after a change of `backup.password`. The next backup uses it to add the new password.
   * Remove this setting afterward to delete the old password from the repository. Default: none.
   */
  formerBackupPassword?: pulumi.Input<string>;
  /**
   * Additional public keys that the hypervisors and the front-end accept for oneadmin, such as the successor of
   * `credentials.sshPrivateKey`. Default: none.
   */
  furtherSshPublicKeys?: pulumi.Input<string>[];
  /** Additional host keys that hypervisors accept, such as the next `credentials.sshHostKey`. Default: none. */
  furtherHostPublicKeys?: pulumi.Input<string>[];
}

export type KeyRotationSettings = WithDefaults<KeyRotation, keyof typeof defaults>;

const defaults = {
  sshKeyGenerations: [1],
  hostKeyGenerations: [1],
  databasePasswordGenerations: [1],
  backupPasswordGenerations: [1],
  monitorKeyGeneration: 1,
  oneadminPasswordGeneration: 1,
  serveradminGeneration: 1,
  fireedgeKeyGeneration: 1,
  furtherSshPublicKeys: [],
  furtherHostPublicKeys: [],
};

/** Inputs that supply a key or password, or cause one to be generated. */
export interface SecretInputs {
  readonly credentials?: Credentials;
  readonly database?: { readonly bundled?: object };
  readonly backup?: { readonly password?: pulumi.Input<string> };
}

export function resolveKeyRotation(
  problems: Problems,
  rotation: KeyRotation = {},
  inputs: SecretInputs = {},
): KeyRotationSettings {
  const settings = { ...defaults, ...rotation };
  for (const key of listKeys) problems.check(`keyRotation.${key}`, settings[key], generationsRule);
  checkKeys(problems, settings, inputs);
  checkPasswords(problems, settings, inputs);
  return checkFields(problems, "keyRotation", settings, {
    monitorKeyGeneration: generationRule,
    oneadminPasswordGeneration: generationRule,
    serveradminGeneration: generationRule,
    fireedgeKeyGeneration: generationRule,
    furtherSshPublicKeys: publicKeyRule,
    furtherHostPublicKeys: publicKeyRule,
    formerBackupPassword: () => undefined,
  });
}

const listKeys = [
  "sshKeyGenerations",
  "hostKeyGenerations",
  "databasePasswordGenerations",
  "backupPasswordGenerations",
] as const;

/** Returns true if hypervisors need any key other than the first generation of each key. */
export function isRotatingKeys(rotation: KeyRotationSettings): boolean {
  const { sshKeyGenerations, hostKeyGenerations, monitorKeyGeneration } = rotation;
  const additionalKeys = [...rotation.furtherSshPublicKeys, ...rotation.furtherHostPublicKeys];
  const generations = [...sshKeyGenerations, ...hostKeyGenerations, monitorKeyGeneration];
  return additionalKeys.length > 0 || hasLaterGeneration(generations);
}

/** Rejects rotation settings for a key that the user supplies, because only generated keys can be rotated. */
function checkKeys(
  problems: Problems,
  settings: KeyRotationSettings,
  { credentials = {} }: SecretInputs,
): void {
  for (const [key, keyInput, additionalKeys] of [
    ["sshKeyGenerations", "sshPrivateKey", "furtherSshPublicKeys"],
    ["hostKeyGenerations", "sshHostKey", "furtherHostPublicKeys"],
  ] as const) {
    if (credentials[keyInput] === undefined || !hasLaterGeneration(settings[key])) continue;
    const violation = `has no effect while \`credentials.${keyInput}\` is set. Remove one of the two, or add the next public key to \`keyRotation.${additionalKeys}\`.`;
    problems.add(`keyRotation.${key}`, settings[key], violation, "Conflict");
  }
}

/** Rejects password rotation settings that have no effect, so that the user doesn't rely on them. */
function checkPasswords(
  problems: Problems,
  settings: KeyRotationSettings,
  { credentials, database, backup }: SecretInputs,
): void {
  for (const [key, isUnused, violation] of [
    [
      "oneadminPasswordGeneration",
      credentials?.oneadminPassword !== undefined,
      "has no effect while `credentials.oneadminPassword` is set. Change that password instead.",
    ],
    [
      "databasePasswordGenerations",
      database?.bundled === undefined,
      "applies only to `database.bundled`, which is not set. For an external server, create a new Secret and set `database.existingSecret` to its name.",
    ],
  ] as const) {
    if (!isUnused || !hasLaterGeneration(settings[key])) continue;
    problems.addWithoutValue(`keyRotation.${key}`, violation, "Conflict");
  }
  if (settings.formerBackupPassword !== undefined && backup?.password === undefined) {
    const violation =
      "requires `backup.password`. To rotate a generated password, use `backupPasswordGenerations`.";
    problems.addWithoutValue("keyRotation.formerBackupPassword", violation, "Conflict");
  }
}

/** Returns true if a key or password has been rotated, that is, if any generation number isn't 1. */
function hasLaterGeneration(generations: number | readonly number[]): boolean {
  return [generations].flat().some((generation) => generation !== 1);
}

const generationRule: Rule<number> = (value) =>
  Number.isInteger(value) && value >= 1 && value <= 9999
    ? undefined
    : "is not a valid generation. Use an integer from 1 to 9999.";

const generationsRule: Rule<number[]> = (value) => {
  if (value.length === 0) return "is empty. List the generation in use, such as [1].";
  if (new Set(value).size < value.length) return "contains a duplicate. List each generation once.";
  return value.map(generationRule).find((violation) => violation !== undefined);
};

/** Returns the resource name for one generation of a rotated key or password. Generation 1 has no suffix. */
export function getGenerationName(name: string, generation: number): string {
  return generation === 1 ? name : `${name}-${generation}`;
}

/** Lists the password generations to keep in the state: the valid ones, and 9 earlier ones that old backups may use. */
export function listRetainedGenerations(valid: readonly number[]): number[] {
  const all = valid.flatMap((last) =>
    Array.from({ length: Math.min(last, 10) }, (_, age) => last - age),
  );
  return [...new Set([1, ...all])].sort((a, b) => a - b);
}

/** Returns the active generation of a rotated key or password, which is the first in the list. */
export function getCurrentGeneration<T>(generations: readonly T[]): T {
  const [first] = generations;
  if (first === undefined) throw new Error("keyRotation: A list of generations is empty.");
  return first;
}
