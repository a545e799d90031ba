import { Module } from "node:module";

/** Loads some modules only when something of them is used. */
export function loadLate(isLate: (name: string) => boolean): void {
  const loader = "_load";
  const load: unknown = Reflect.get(Module, loader);
  if (typeof load !== "function") return;
  Reflect.set(Module, loader, (name: string, ...rest: readonly unknown[]): unknown => {
    const loaded = (): unknown => Reflect.apply(load, Module, [name, ...rest]);
    return isLate(name) ? late(loaded) : loaded();
  });
}

function late(loaded: () => unknown): object {
  let all: unknown;
  const found = (): object => {
    all ??= loaded();
    return typeof all === "object" && all !== null ? all : {};
  };
  return new Proxy(
    {},
    {
      // Compiled imports ask for this at once.
      get: (_, name): unknown => name === "__esModule" || Reflect.get(found(), name),
      has: (_, name) => name in found(),
      ownKeys: () => Reflect.ownKeys(found()),
      getOwnPropertyDescriptor: (_, name) => {
        const property = Reflect.getOwnPropertyDescriptor(found(), name);
        return property && { ...property, configurable: true };
      },
    },
  );
}
