import { type JsonObject, objectAt, objectsAt, textAt } from "../../../lib/util/json";
import type { Release, Subject } from "../context";

/** Where a twin is, and the credentials that only it has. */
export interface Home {
  readonly namespace: string;
  readonly credentials: JsonObject;
}

// They decide how long a start takes, and reach nothing outside of the pod.
const places = ["scheduling", "containerLimits", "timeZone"];

// Hooks run there, and consoles go out from it.
const off = { hem: { enabled: false }, guacd: { enabled: false } };

/** Arguments of a twin with the running release. Others than these have no part in it. */
export function formerArgs({ args }: Subject, running: Release, home: Home): JsonObject {
  // Older releases lack these two.
  const { oneform: _form, oneks: _ks, ...services } = objectAt(args, "services");
  return { ...commonArgs(args, running, home), services: { ...services, ...off } };
}

/** Arguments of a twin with the declared release, settings and drivers. */
export function nextArgs({ args, declared }: Subject, home: Home, own: JsonObject[]): JsonObject {
  const settings = objectsAt(args, "settings").map(({ secret: _, ...one }) => one);
  return {
    ...commonArgs(args, declared, home),
    services: { ...objectAt(args, "services"), ...off },
    ...(settings.length === 0 ? {} : { settings }),
    ...(own.length === 0 ? {} : { remotes: own }),
  };
}

function commonArgs(
  args: JsonObject,
  { version, image, pullSecrets = [] }: Release,
  home: Home,
): JsonObject {
  const kept = Object.entries(args).filter(([key]) => places.includes(key));
  const { storageClass } = objectAt(args, "storage");
  const pullPolicy = textAt(args, "image", "pullPolicy");
  const bundled = objectAt(args, "database", "bundled");
  return {
    ...Object.fromEntries(kept),
    version,
    namespace: home.namespace,
    credentials: home.credentials,
    image: { reference: image, pullSecrets: [...pullSecrets], ...(pullPolicy && { pullPolicy }) },
    storage: { retain: false, ...(storageClass && { storageClass }) },
    // A server of its own takes the place of an external one.
    ...("database" in args ? { database: { bundled } } : {}),
  };
}
