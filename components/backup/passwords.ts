import { createHash } from "node:crypto";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  generationName,
  type KeyRotationSettings,
  keptGenerations,
  randomPassword,
} from "../credentials";
import type { JobArgs } from "../image";
import { autonamedMetadata, type Scope } from "../kubernetes";
import type { BackupSettings } from "./settings";

// A password that somebody has changed or switched off may still be the only one that opens a repository: no backup was made since, or
// backups go to another place. So the state keeps what it made, and a Secret that outlives `destroy` has all of them.

/**
 * Passwords of the repository, the one in use first: the user's own, or generated ones. Generated ones are made even without backups, since
 * nobody knows here whether there were some.
 */
export function createPasswords(
  scope: Scope,
  backup: BackupSettings | undefined,
  { backupPasswordGenerations, formerBackupPassword: former }: KeyRotationSettings,
): pulumi.Output<string>[] {
  const made = new Map(
    keptGenerations(backupPasswordGenerations).map((generation) => {
      const resource = generationName(`${scope.name}-backup-password`, generation);
      return [generation, randomPassword(resource, 40, scope.opts)] as const;
    }),
  );
  if (backup === undefined) return [];
  for (const [generation, password] of made) {
    keep(scope, generationName(keptPasswordsName(scope), generation), password);
  }
  if (backup.password !== undefined) {
    const own = [backup.password, ...(former === undefined ? [] : [former])];
    return own.map((password) => pulumi.output(password));
  }
  return backupPasswordGenerations.flatMap((generation) => made.get(generation) ?? []);
}

/**
 * Password of the backups of virtual machines while the front-end itself has none. Once it has some, theirs takes its place, and copies that
 * nobody can change still have this one.
 */
export function createMachinesPassword(
  scope: Scope,
  vmBackup: object | undefined,
): pulumi.Output<string> | undefined {
  if (vmBackup === undefined) return undefined;
  const resource = `${scope.name}-vm-backup-password`;
  const password = randomPassword(resource, 40, scope.opts);
  keep(scope, `${resource}s`, password);
  return password;
}

/** Mount of every password that was made, for a repository that doesn't open with the declared one. */
export const keptPasswordsMount = {
  name: "kept-passwords",
  mountPath: "/etc/opennebula/kept-passwords",
  readOnly: true,
};

/** That mount, and its volume. */
export function keptPasswords(
  scope: Pick<Scope, "name">,
): Required<Pick<JobArgs, "volumes" | "volumeMounts">> {
  return { volumes: [keptPasswordsVolume(scope)], volumeMounts: [keptPasswordsMount] };
}

/** The volume for that mount. */
export function keptPasswordsVolume(scope: Pick<Scope, "name">): k8s.types.input.core.v1.Volume {
  const secret = { secretName: keptPasswordsName(scope), defaultMode: 0o440, optional: true };
  return { name: keptPasswordsMount.name, secret };
}

/** Name of the Secret with every password that was made, which outlives the stack. */
export function keptPasswordsName({ name }: Pick<Scope, "name">): string {
  return `${name}-backup-passwords`;
}

/** Adds a password to the Secret. A patch leaves what earlier stacks have put there. */
function keep(scope: Scope, resource: string, password: pulumi.Output<string>): void {
  const name = keptPasswordsName(scope);
  const data = password.apply((text) => ({
    // After `destroy`, another password has the same generation.
    [createHash("sha256").update(text).digest("hex").slice(0, 16)]:
      Buffer.from(text).toString("base64"),
  }));
  const metadata = { ...autonamedMetadata(scope, "backup"), name };
  const opts = { ...scope.opts, retainOnDelete: true };
  new k8s.core.v1.SecretPatch(resource, { metadata, data }, opts);
}
