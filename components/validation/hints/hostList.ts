/** Hosts that one word stands for, as Ansible and SSH write them: root@kvm1:2222, kvm[1-3], 192.0.2.21-192.0.2.25. */
export function hostsIn(entry: unknown): unknown[] {
  if (Array.isArray(entry)) {
    const [name, address] = entry as readonly unknown[];
    if (entry.every((one) => typeof one === "string" && !/^[\d.]+$/.test(one))) {
      return entry.flatMap(hostsIn);
    }
    return [{ name, ...(address !== undefined && { address }) }];
  }
  if (typeof entry !== "string") return [entry];
  const [, host = "", port] =
    /^(?:[\w.-]+@)?(.*?)(?::(\d+))?$/.exec(entry.trim().replace(/\s+\w+=.*$/, "")) ?? [];
  const names = namesIn(host);
  if (names.length === 1 && port === undefined) return names;
  return names.map((name) => ({ name, ...(port !== undefined && { sshPort: Number(port) }) }));
}

const most = 50;

function namesIn(host: string): string[] {
  const [, begin = "", first = "", last = "", end = ""] =
    /^(.*?)[[{](\d+)(?:-|:|\.\.)(\d+)[\]}](.*)$/.exec(host) ??
    /^((?:\d+\.){3})(\d+)-(?:(?:\d+\.){3})?(\d+)$/.exec(host) ??
    [];
  const count = Number(last) - Number(first) + 1;
  if (first === "" || count < 1 || count > most) return [host];
  const digits = first.startsWith("0") ? first.length : 0;
  return Array.from(
    { length: count },
    (_, index) => begin + String(Number(first) + index).padStart(digits, "0") + end,
  );
}

/** The hosts of an inventory of Ansible, which has them below a group. */
export function withoutGroup(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const [first, ...others] = Object.entries(value) as [string, unknown][];
  if (first === undefined || others.length > 0) return value;
  const [name, members] = first;
  const isGroup = Array.isArray(members) || /^(all|children|hosts)$/.test(name);
  return isGroup ? withoutGroup(members) : value;
}
