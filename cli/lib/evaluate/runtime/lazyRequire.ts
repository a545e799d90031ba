/**
 * Delays loading a package until one of its members is used. `own` has members that are known without loading it. Nothing
 * happens if the package is missing or already loaded.
 */
export function defer(load: NodeJS.Require, name: string, own: object = {}): void {
  let file: string;
  try {
    file = load.resolve(name);
  } catch {
    return;
  }
  if (load.cache[file] !== undefined) return;
  const fill = (): void => {
    Reflect.deleteProperty(load.cache, file);
    Object.setPrototypeOf(standIn, Object.prototype);
    const found: unknown = load(file);
    Object.defineProperties(standIn, Object.getOwnPropertyDescriptors(Object(found) as object));
  };
  const first = new Proxy(Object.prototype, {
    get(_, key): unknown {
      fill();
      return Reflect.get(standIn, key);
    },
  });
  const standIn: object = Object.assign(Object.create(first) as object, own);
  Object.assign(load.cache, { [file]: { exports: standIn, loaded: true, children: [] } });
}
