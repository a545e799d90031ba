import { BlockList, isIP } from "node:net";

/** The proxy by which kubectl connects to a server, from the environment; undefined if there is none. */
export function proxyFor(server: string, env: NodeJS.ProcessEnv): string | undefined {
  const { protocol, hostname, port } = new URL(server);
  const host = hostname.replace(/^\[|\]$/g, "").toLowerCase();
  const scheme = protocol === "https:" ? "https" : "http";
  const proxy = env[`${scheme.toUpperCase()}_PROXY`] || env[`${scheme}_proxy`];
  const isOwn = host === "localhost" || isWithin(host, ["127.0.0.0/8", "::1/128"]);
  if (!proxy || isOwn) return undefined;
  const except = (env["NO_PROXY"] || env["no_proxy"] || "").split(",").map((one) => one.trim());
  const isExcepted = except.some((one) =>
    isNamed(host, port || (scheme === "https" ? "443" : "80"), one.toLowerCase()),
  );
  return isExcepted ? undefined : /^[a-z\d]+:\/\//i.test(proxy) ? proxy : `http://${proxy}`;
}

/** True if an entry of NO_PROXY names the host: by its name, a domain, an address or a range. */
function isNamed(host: string, port: string, entry: string): boolean {
  if (entry === "" || entry === "*") return entry === "*";
  if (entry.includes("/")) return isWithin(host, [entry]);
  const [, name = "", wanted = port] = /^\[?(.*?)\]?(?::(\d+))?$/.exec(entry) ?? [];
  if (isIP(entry) !== 0) return host === entry;
  if (wanted !== port) return false;
  const domain = name.replace(/^\*?\./, "");
  return host.endsWith(`.${domain}`) || (domain === name && host === name);
}

function isWithin(host: string, ranges: readonly string[]): boolean {
  const kind = isIP(host);
  if (kind === 0) return false;
  const list = new BlockList();
  for (const range of ranges) {
    const [address = "", length = ""] = range.split("/");
    const family = isIP(address);
    const isRange =
      family !== 0 && /^\d+$/.test(length) && Number(length) <= (family === 4 ? 32 : 128);
    if (isRange) list.addSubnet(address, Number(length), family === 4 ? "ipv4" : "ipv6");
  }
  return list.check(host, kind === 4 ? "ipv4" : "ipv6");
}
