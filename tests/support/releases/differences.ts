/** A value that a release had, and that is now missing or different. */
export interface Difference {
  readonly path: string;
  readonly released: unknown;
  readonly current: unknown;
}

const isCollection = (value: unknown): value is object =>
  typeof value === "object" && value !== null;

/** Compares two observations. An added key is no difference, because it breaks no user. */
export function listDifferences(released: unknown, current: unknown, path = ""): Difference[] {
  if (!isCollection(released) || !isCollection(current)) {
    return released === undefined || released === current ? [] : [{ path, released, current }];
  }
  return Object.entries(released).flatMap(([key, value]) =>
    listDifferences(value, Reflect.get(current, key), path === "" ? key : `${path} > ${key}`),
  );
}

/** Converts names to an observation in which their order doesn't matter. */
export function toSet(names: readonly string[]): Record<string, true> {
  return Object.fromEntries(names.map((name) => [name, true]));
}

/** Lists the key paths of a JSON value with their types, such as ".vms[].id: number". */
export function listKeys(value: unknown, path = ""): string[] {
  if (!isCollection(value)) return [`${path}: ${value === null ? "null" : typeof value}`];
  const members = Object.entries(value).flatMap(([key, member]) =>
    listKeys(member, Array.isArray(value) ? `${path}[]` : `${path}.${key}`),
  );
  return [`${path}: ${Array.isArray(value) ? "array" : "object"}`, ...members];
}
