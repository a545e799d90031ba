import { type Group, serverAt } from "./foreignValues";

const periods: Readonly<Record<string, string>> = {
  ...{ d: "keepDaily", w: "keepWeekly", m: "keepMonthly", y: "keepYearly" },
};

/** The group that somebody means by one text, such as the address of a bucket; undefined if it is none. */
export function groupIn(path: string, text: string): Group | undefined {
  const [, bucket, prefix] = /^s3:\/\/([^/]+)\/?(.*)$/.exec(text) ?? [];
  if (bucket !== undefined) return { s3: { bucket, ...(prefix ? { prefix } : {}) } };
  const [, user, host, folder] = /^([\w.-]+)@([\w.-]+):(\/.*)$/.exec(text) ?? [];
  if (path.endsWith(".sftp") && host !== undefined) return { host, user, path: folder };
  if (path.endsWith("repository") && text.startsWith("sftp://")) {
    const parts = Object.entries(serverAt(text)).map(
      ([key, part]) => [key.slice(1), part] as const,
    );
    return { sftp: Object.fromEntries(parts) };
  }
  const [, namespace, name] = /^([\w-]+)\/([\w.-]+)$/.exec(text) ?? [];
  if (path === "gateway" && name !== undefined) return { name, namespace };
  if (path.endsWith("tolerations") && text === "Exists") return { operator: text };
  const [, count, unit = ""] = /^(\d+) ?([dwmy])/i.exec(text) ?? [];
  const period = periods[unit.toLowerCase()];
  return count !== undefined && period !== undefined && path.endsWith("retention")
    ? { [period]: Number(count) }
    : undefined;
}
