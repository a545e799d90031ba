import { getRetainedPasswordsName } from "../../../components/backup";
import type { FrontEndPod } from "../frontend/replicas";
import type { KubeApi } from "../kubernetes/client";
import type { Secret } from "../kubernetes/kinds";
import { getSecretValue, hasLabels, sortNewestFirst } from "../kubernetes/objects";
import { UsageError } from "../util/errors";
import { asObject, type JsonObject, tryParseJson } from "../util/json";

type Api = Pick<KubeApi, "find" | "list">;

function decodeSecret(secret: Secret | undefined): Record<string, string> {
  const keys = Object.keys(secret?.data ?? {});
  return Object.fromEntries(keys.map((key) => [key, getSecretValue(secret, key) ?? ""]));
}

async function readSecret(api: Api, name: string, namespace: string) {
  return decodeSecret(await api.find({ apiVersion: "v1", kind: "Secret", name, namespace }));
}

/** Returns the previous backup passwords, which open a repository version from before a password rotation. */
async function readRetainedPasswords(api: Api, { name, namespace }: FrontEndPod) {
  return Object.values(await readSecret(api, getRetainedPasswordsName({ name }), namespace));
}

/** Returns the settings of `vmBackup.copy` or `backup.copy`. Their credentials are in Secrets that the front-end's pod doesn't mount. */
export async function readCopySource(
  api: Api,
  frontEnd: FrontEndPod,
  component: "vm-backup-copy" | "backup-copy" = "vm-backup-copy",
): Promise<JsonObject> {
  const { name, namespace } = frontEnd;
  const selector = {
    "app.kubernetes.io/instance": name,
    "app.kubernetes.io/component": component,
  };
  const secrets = await api.list("v1", "Secret", namespace);
  const [newest] = sortNewestFirst(secrets.filter((secret) => hasLabels(secret, selector)));
  const settings = decodeSecret(newest)["settings.json"];
  if (settings === undefined) {
    throw new UsageError(
      "BackupCopyNotConfigured",
      `Front-end ${name} has no secondary repository for this command. Set ${component === "backup-copy" ? "backup" : "vmBackup"}.copy, and run up.`,
    );
  }
  return { ...asObject(tryParseJson(settings)), kept: await readRetainedPasswords(api, frontEnd) };
}

/** Matches a restic URL up to the end of the bucket name, or up to the path on an SFTP server. */
const storePattern = /^(?:s3:(?:\w+:\/\/)?[^/]+\/[^/]+|sftp:[^/]+:(?=\/))/;

/**
 * Returns the location of the VM backup copies in the bucket or on the server of `restore.repository`, and
 * `restore.asOf`. `prefix` is that of the first site's `vmBackup.copy`, and defaults to that of the repository.
 */
export async function readRestoreSource(api: Api, frontEnd: FrontEndPod, prefix?: string) {
  const { spec } = (await api.find({ ...frontEnd.pod, kind: "Pod" })) ?? {};
  const container = spec?.initContainers?.find(({ name }) => name === "restore");
  const readVariable = (variable: string) =>
    container?.env?.find(({ name }) => name === variable)?.value || undefined;
  const repository = readVariable("OPENNEBULA_BACKUP_REPOSITORY") ?? "";
  const store = storePattern.exec(repository)?.[0];
  if (store === undefined) {
    throw new UsageError(
      "RestoreNotConfigured",
      `Front-end ${frontEnd.name} wasn't restored from an S3 or SFTP repository. Use --from-copy or --from-file instead of --from-restore.`,
    );
  }
  const volume = spec?.volumes?.find(({ name }) => name === "repository-secrets");
  const secretName = volume?.secret?.secretName ?? "";
  const secrets = await readSecret(api, secretName, frontEnd.namespace);
  const { password = "", "former-password": former = null, ...credentials } = secrets;
  const path = (prefix ?? repository.slice(store.length)).split("/").filter(Boolean);
  const source: JsonObject = {
    location: [store, ...path, "machines"].join("/"),
    options: {
      region: readVariable("AWS_DEFAULT_REGION") ?? "",
      port: readVariable("OPENNEBULA_BACKUP_SFTP_PORT") ?? "",
      ...credentials,
    },
    password,
    former,
    kept: await readRetainedPasswords(api, frontEnd),
  };
  return { source, asOf: readVariable("OPENNEBULA_RESTORE_AS_OF") };
}
