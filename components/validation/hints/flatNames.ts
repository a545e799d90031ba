import { comparable } from "../../util";
import { movedText } from "./moves";
import { shapeRemedy } from "./remedies";
import { switchMeant } from "./scalars";
import { isMap, membersAt, placeOf, type Unknown } from "./suggestInput";

/** What people call a group who write all settings side by side, as variables of Terraform are. */
const groups: Readonly<Record<string, string>> = {
  ...{ db: "database", mysql: "database", mariadb: "database" },
  ...{
    service: "expose",
    svc: "expose",
    lb: "expose",
    cert: "tls",
    certificate: "tls",
    ssl: "tls",
  },
  ...{
    disk: "storage",
    volume: "storage",
    data: "storage",
    pvc: "storage",
    persistence: "storage",
  },
  ...{
    monitoring: "metrics",
    prometheus: "metrics",
    admin: "credentials",
    oneadmin: "credentials",
  },
};

const switches = /^(enabled?|disabled?|use|with)$/;

/** What to write for a name that joins a group and its member, such as storage_size, or switches a group on. */
export function flatAdvice(
  { path, key, value }: Unknown,
  names: readonly string[],
  args: unknown,
): string | undefined {
  const words = key
    .replaceAll(/([a-z\d])([A-Z])/g, "$1_$2")
    .toLowerCase()
    .split(/[_-]+/);
  if (path !== "" || words.length < 2) return undefined;
  const groupCalled = (word: string): string | undefined =>
    names.find((name) => comparable(name) === word) ?? groups[word];
  const others = words.filter((word) => !switches.test(word));
  if (others.length < words.length) {
    const group = groupCalled(others.join(""));
    const isOff = words.some((word) => word.startsWith("disable"));
    return group && switched(group, switchMeant(value) !== isOff);
  }
  if (/^(nodes|hosts|servers|hypervisors)$/.test(words.at(-1) ?? "")) {
    return `${movedText(membersAt("hypervisors", value), path, args)}.`;
  }
  for (let end = words.length - 1; end > 0; end -= 1) {
    const group = groupCalled(words.slice(0, end).join(""));
    const member = words.slice(end).join("_");
    const found = group && memberPlace(group, member, value);
    if (found) return typeof found === "string" ? found : `${movedText(found, path, args)}.`;
  }
  return undefined;
}

function switched(group: string, isOn: boolean): string {
  return isOn
    ? `${shapeRemedy(group, true).replace(/^; /, "") || `write \`${group}: {}\``}.`
    : "leave it out to do without it.";
}

function memberPlace(path: string, key: string, value: unknown) {
  const known = placeOf({ path, key, value, group: { [key]: value } });
  if (known !== undefined) return known;
  const found = membersAt(path, { [key]: value });
  // Nothing of it is known there.
  const [only] = Object.values(found);
  return isMap(only) && Object.keys(only).length === 0 ? undefined : found;
}
