import { readFileSync } from "node:fs";
import { entries } from "tar";

/** Reads a support bundle, and returns the text of each file by its path below the archive's root directory. */
export async function readBundle(file: string): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  for await (const entry of entries(readFileSync(file), { strict: true })) {
    files[entry.path.replace(/^[^/]+\//, "")] = await entry.text();
  }
  return files;
}

/** Returns a secret in the encodings that programs use when they print one. */
export function encodeEveryWay(secret: string): string[] {
  const json = JSON.stringify(secret).slice(1, -1);
  const entities: Record<string, string> = {
    "&": "&amp;",
    "<": "&lt;",
    ">": "&gt;",
    '"': "&quot;",
    "'": "&apos;",
  };
  return [
    secret,
    json,
    JSON.stringify(json).slice(1, -1),
    json.replace(
      /[<>&\u0080-\uffff]/g,
      (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
    ),
    encodeURIComponent(secret),
    new URLSearchParams({ a: secret }).toString().slice(2),
    secret.replace(/[&<>"']/g, (char) => entities[char] ?? ""),
    secret.replace(/[&<>"']/g, (char) => `&#${char.charCodeAt(0)};`),
    secret.replaceAll("'", "'\\''"),
    secret.replace(/[^\w\n]/gu, "\\$&"),
    Buffer.from(secret).toString("hex"),
    ...["", "a", "ab"].flatMap((prefix) => {
      const bytes = Buffer.from(prefix + secret);
      return [bytes.toString("base64"), bytes.toString("base64url")];
    }),
  ];
}

/** Returns the files that contain a marker, as plain text or inside any base64 or hexadecimal text. */
export function findLeaks(
  files: Readonly<Record<string, string>>,
  markers: readonly string[],
): string[] {
  return Object.entries(files).flatMap(([path, text]) => {
    const decoded = (text.match(/[\w+/-]{16,}/g) ?? []).flatMap((run) => [
      ...[0, 1, 2, 3].map((offset) => Buffer.from(run.slice(offset), "base64").toString()),
      ...[0, 1].map((offset) => Buffer.from(run.slice(offset), "hex").toString()),
    ]);
    const all = [text, ...decoded].join("\n");
    return markers.filter((marker) => all.includes(marker)).map((marker) => `${path}: ${marker}`);
  });
}
