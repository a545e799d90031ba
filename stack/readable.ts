import * as pulumi from "@pulumi/pulumi";
import { shell } from "../components/util";

const secretName =
  /^(password|oneadminPassword|sshPrivateKey|privateKey|secretAccessKey|formerBackupPassword)$/;

/** Warns of passwords and keys that the stack's file has in clear, since such files are in git. */
export function warnOfReadable(prefix: string, args: object): void {
  const readable = Object.entries(args).flatMap(([key, value]: [string, unknown]) =>
    isEncrypted(`${prefix}:${key}`) ? [] : secretsIn(value, key),
  );
  const [first] = readable;
  if (first === undefined) return;
  const command = shell`npx opennebula-kubernetes pulumi config set --secret --path ${first}`;
  void pulumi.log.warn(
    `Everybody who reads the stack's file can read ${readable.join(", ")}; encrypt each, such as with: ${command}`,
  );
}

/** The SDK has this function, and doesn't declare it. */
function isEncrypted(key: string): boolean {
  const isSecret: unknown = Reflect.get(pulumi.runtime, "isConfigSecret");
  return typeof isSecret !== "function" || Boolean(Reflect.apply(isSecret, undefined, [key]));
}

function secretsIn(value: unknown, path: string): string[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, member]: [string, unknown]) => {
    const place = Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`;
    return typeof member === "string" && secretName.test(key) ? [place] : secretsIn(member, place);
  });
}
