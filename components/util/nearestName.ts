import { distance } from "fastest-levenshtein";

/** The existing name that a misspelt one probably means; undefined if none is close. */
export function nearestName(written: string, names: readonly string[]): string | undefined {
  const plain = comparable(written);
  const [nearest] = names
    .map((name) => ({ name, typos: distance(comparable(name), plain) }))
    .sort((one, other) => one.typos - other.typos);
  if (nearest !== undefined && nearest.typos <= Math.max(1, plain.length / 3)) return nearest.name;
  // "ingressClassName" has all of "className", and "keep" begins "keepLast".
  return names.find(
    (name) =>
      (name.length > 4 && plain.endsWith(comparable(name))) ||
      (plain !== "" && comparable(name).startsWith(plain.replace(/(?<=...)s$/, ""))),
  );
}

/** A name without what others write differently: hostName, host_name and host-name. */
export function comparable(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z\d]/g, "");
}
