/** One change of OpenNebula's configuration files. */
interface Setting {
  readonly file: string;
  readonly path: string;
  readonly value: string | undefined;
}

const oned = "/etc/one/oned.conf";
const secretName = /pass|secret|token|key|auth$/i;

/** True for a name as OpenNebula's own file has it, such as MAC_PREFIX. */
export function isOfOned(name: string): boolean {
  return /^[A-Z][A-Z\d]+(_[A-Z\d]+)*$/.test(name);
}

/** The entries of `settings` for attributes that somebody writes as in OpenNebula's own file, or copies from it. */
export function settingsIn(value: unknown, path = "", file = oned): Setting[] {
  if (Array.isArray(value)) return value.flatMap((one) => settingsIn(one, path, file));
  if (typeof value !== "object" || value === null) {
    return path === "" ? copied(String(value)) : [setting(file, path, String(value))];
  }
  const members = Object.entries(value) as [string, unknown][];
  // Of drivers there are several, each known by its name.
  const name = members.find(([key]) => key === "NAME")?.[1];
  const below = typeof name === "string" && path !== "" ? `${path}/"${name}"` : path;
  return members.flatMap(([key, member]) => {
    if (key.endsWith(".conf")) {
      return settingsIn(member, path, `/etc/one/${key.split("/").at(-1) ?? ""}`);
    }
    if (key === "NAME" && below !== path) return [];
    return settingsIn(member, below === "" ? key : `${below}/${key}`, file);
  });
}

function copied(text: string): Setting[] {
  return [...text.matchAll(/^\s*([A-Z][A-Z\d_]*)\s*=\s*"?([^"\n[]+?)"?\s*$/gm)].map(
    ([, path = "", value = ""]) => setting(oned, path, value),
  );
}

function setting(file: string, path: string, value: string): Setting {
  return { file, path, value: secretName.test(path) ? undefined : value };
}
