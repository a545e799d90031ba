import * as pulumi from "@pulumi/pulumi";
import { CodedError, GuardError } from "../util";
import { formatSecretViolation } from "../validation";
import type { Credentials } from "./settings";

export interface RestoredCredentials {
  readonly oneadminPassword: pulumi.Output<string>;
  readonly sshPrivateKey: pulumi.Output<string>;
  readonly sshHostKey: pulumi.Output<string>;
  /** RSA key for encrypted monitoring. Empty if the backup has none. */
  readonly monitorKey: pulumi.Output<string>;
}

const secretKeys = {
  oneadminPassword: "oneadmin-password",
  sshPrivateKey: "ssh-private-key",
  sshHostKey: "ssh_host_key",
} as const;

type CredentialName = keyof typeof secretKeys;
type SecretData = Readonly<Record<string, string>> | undefined;

/** Reads the credentials from the restore Secret's data. Fails if user-supplied credentials differ from them. */
export function readRestoredCredentials(
  credentials: Credentials,
  data: pulumi.Output<SecretData>,
): RestoredCredentials {
  const read = (name: CredentialName) =>
    pulumi.secret(pulumi.all([data, credentials[name]]).apply((args) => readEntry(name, ...args)));
  return {
    oneadminPassword: read("oneadminPassword"),
    sshPrivateKey: read("sshPrivateKey"),
    sshHostKey: read("sshHostKey"),
    monitorKey: pulumi.secret(data.apply((entries) => decode(entries?.["monitor-private-key"]))),
  };
}

function readEntry(name: CredentialName, data: SecretData, supplied?: string): string {
  const key = secretKeys[name];
  // Return a placeholder until the restore Job has filled the Secret. The pod refuses to start with a placeholder.
  if (data === undefined) return `placeholder-for-restored-${key}`;
  if (data[key] === undefined) {
    const message = `restore: The restore Job did not write ${key}. Check the Job's log.`;
    throw new CodedError("RestoredCredentialMissing", message);
  }
  const value = decode(data[key]);
  if (supplied === undefined || supplied.trim() === value.trim()) return value;
  const violation =
    "differs from the value in the backup that `restore` selects, which takes precedence. Remove it, or set it to the backup's value.";
  const message = formatSecretViolation(`credentials.${name}`, violation);
  throw new GuardError("RestoredCredentialMismatch", message);
}

function decode(base64 = ""): string {
  return Buffer.from(base64, "base64").toString("utf8");
}
