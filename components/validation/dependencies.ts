const publicAccess = ["expose", "access", "tls", "ingress", "gateway"];

/**
 * The other inputs that the cross-field checks of an input read. Offline, an unknown input counts as unset, so
 * a check that requires it, or that rejects its default, needs an entry here.
 */
const dependencies: Readonly<Record<string, readonly string[]>> = {
  access: [...publicAccess, "services", "settings", "login", "metrics"],
  backup: ["restore", "vmBackup"],
  credentials: ["federation", "restore"],
  expose: [...publicAccess, "monitorPort", "services"],
  gateway: [...publicAccess, "services"],
  hostname: ["expose"],
  hypervisors: ["settings"],
  image: ["packageLogin"],
  ingress: [...publicAccess, "services"],
  keyRotation: ["backup", "vmBackup", "credentials", "database"],
  login: [...publicAccess, "services"],
  monitorAddress: ["expose"],
  monitorPort: ["expose", "services"],
  publicUrl: ["tls"],
  raft: ["replicas"],
  restore: ["backup"],
  services: ["tproxy", "tls", "expose"],
  settings: ["replicas", "services", "login", "database"],
  tls: [...publicAccess, "federation"],
  tproxy: ["expose", "services", "tls"],
  vmBackup: ["backup", "replicas"],
};

/** The inputs whose entries a property refers to by name. */
const references: typeof dependencies = {
  "pod.env.containers": ["services"],
  "pod.sidecars.volumeMounts": ["pod.volumes"],
  "pod.volumes.containers": ["services"],
};

function isWithin(path: string, parent: string): boolean {
  return `${path}.`.startsWith(`${parent}.`);
}

/**
 * Returns true if the check of a property may have read an input, whose path has the form `pod.env.0.name`. A
 * cross-field check also reads the rest of its list entry, or else of its top-level input.
 */
export function mayDependOn(propertyPath: string, input: string, isCrossField: boolean): boolean {
  const path = propertyPath.replace(/\[(\d+)\]/g, ".$1");
  const [scope = path] = (isCrossField && /^.*?\.\d+(?=\.|$)|^[^.]+/.exec(path)) || [];
  const others = Object.entries({ ...references, ...(isCrossField && dependencies) })
    .filter(([property]) => isWithin(propertyPath.replace(/\[\d+\]/g, ""), property))
    .flatMap(([, read]) => read);
  return [scope, ...others].some((read) => isWithin(input, read) || isWithin(read, input));
}
