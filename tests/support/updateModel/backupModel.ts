import { getAt, type JsonObject, getStringAt, getStringsAt } from "../util/jsonPath";
import type { PersistentData } from "./persistentData";

/** The state of a front-end that its backups depend on. */
interface BackupContext {
  readonly args: JsonObject | undefined;
  readonly namespace: string;
  readonly cloud: string;
  /** oneadmin's SSH key. */
  readonly key: string;
  /** Passwords that the user has supplied. */
  readonly userPasswords: ReadonlySet<string>;
  readonly findInputs: (kind: string, name: string) => JsonObject | undefined;
  /** Identifies the key or password in a field of a Secret. */
  readonly identifySecret: (name: string, field: string) => string;
  readonly identify: (text: string) => string;
}

/** Simulates all configured backups. */
export function simulateBackups(
  data: PersistentData,
  inCluster: ReadonlySet<string>,
  frontEnd: BackupContext,
): void {
  const { args, namespace, userPasswords, cloud, key, findInputs, identifySecret } = frontEnd;
  simulateVmBackups(data, inCluster, frontEnd);
  if (findInputs("CronJob", "one-backup") === undefined) return;
  const volume = getStringAt(args, "backup.repository.volume.existingClaim") || "one-backup";
  const location = getAt(args, "backup.repository.s3") ? "backups" : `${namespace}/${volume}`;
  const passwords = ["password", "former-password"]
    .map((field) => identifySecret("one-backup", field))
    .filter((password) => password !== "");
  data.save(location, passwords, [...inCluster], userPasswords, { cloud, key });
}

/**
 * Simulates VM backups and their replication. OpenNebula's database stores the last password of the primary repository,
 * but not that of the secondary repository.
 */
function simulateVmBackups(
  data: PersistentData,
  inCluster: ReadonlySet<string>,
  { namespace, cloud, userPasswords, findInputs, identify }: BackupContext,
): void {
  const passwords = (secret: string): string[] => {
    const settings = getAt(findInputs("Secret", secret), "stringData.settings.json");
    return getStringsAt(settings, "made").map(identify);
  };
  if (findInputs("CronJob", "one-vm-backup") === undefined) return;
  const saved = { cloud, key: "" };
  const primary = `${namespace}/one-vm-backup`;
  const { repository } = data.getStore(primary);
  const known = repository?.cloud === cloud ? [...repository.passwords] : [];
  data.save(primary, passwords("one-vm-backup"), known, userPasswords, saved);
  const replication = findInputs("CronJob", "one-vm-backup-copy");
  if (replication === undefined) return;
  const pod = "spec.jobTemplate.spec.template.spec.volumes.kept-passwords";
  const retained = getAt(replication, pod) === undefined ? [] : [...inCluster];
  // Once VM backups are disabled, only the cluster retains the secondary repository's password.
  data.save(`${namespace}/copies`, passwords("one-vm-backup-copy"), retained, userPasswords, saved);
}
