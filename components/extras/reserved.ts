// The names, paths and ports that the front-end's pod uses itself.
import { daemons, portTable } from "../daemons";
import type { Rule } from "../validation";

/** The name by which a sidecar mounts the front-end's log directory. */
export const logsVolume = "logs";

const home = "/var/lib/one";

/** Paths that a mount may neither cover nor be inside. */
const reservedPaths = [
  ..."/data /datastore-volumes /datastores /dev/termination-log /needs /proc /sys /tmp".split(" "),
  ..."/etc/hosts /etc/one /etc/opennebula /etc/ssl/ldap /var/log/one".split(" "),
  ...["/run", "/var/run"].flatMap((run) =>
    ["broker", "lock", "one", "secrets/kubernetes.io"].map((name) => `${run}/${name}`),
  ),
  ...["one", "sunstone", "uploads"].map((name) => `/var/tmp/${name}`),
  ...["local/bin/entrypoint", "local/lib/opennebula-kubernetes", "share/opennebula-kubernetes"].map(
    (name) => `/usr/${name}`,
  ),
  ...".daemons .one .opennebula-kubernetes .ssh backups datastores one.db oneform oneks remotes vm-backup vms"
    .split(" ")
    .map((name) => `${home}/${name}`),
];

/** Returns the ID of the datastore whose directory is at this path. */
export function parseDatastoreId(mountPath = ""): string | undefined {
  return /^\/var\/lib\/one\/datastores\/(0|[1-9]\d*)$/.exec(mountPath)?.[1];
}

export function isInHome(path: string): boolean {
  return isWithin(home, path);
}

export function isWithin(directory: string, path: string): boolean {
  return `${path}/`.startsWith(`${directory}/`);
}

export const absolutePathRule: Rule<string> = (path) =>
  /^(\/(?!\.\.?(\/|$))[^/:\p{Cc}]+)+$/u.test(path)
    ? undefined
    : 'is not a normalized absolute path. Use a path such as "/mnt/iso".';

export const mountPathRule: Rule<string> = (path) => {
  const violation = absolutePathRule(path);
  if (violation !== undefined || parseDatastoreId(path) !== undefined) return violation;
  const own = reservedPaths.find((other) => isWithin(other, path) || isWithin(path, other));
  return own && `overlaps ${own}, which the front-end uses. ${hints[own] ?? "Use another path"}.`;
};

const hints: Readonly<Record<string, string>> = {
  "/etc/one": "Use `configFiles` to add files there",
  [`${home}/remotes`]: "Use `remotes` to add files there",
  [`${home}/datastores`]: `Use "${home}/datastores/ID" for one datastore, or \`storage.datastores\` for all`,
};

const reservedVariables =
  /^(OPENNEBULA_.*|ONE_(AUTH|LOCATION|XMLRPC)|APP_ENV|HOME|LANG|LD_PRELOAD|LIBRARY|MYSQL_HOME|PATH|PUMA_MAX_THREADS|ROLE|RUBYOPT|SSH_AUTH_SOCK|TMPDIR)$/;

export const variableNameRule: Rule<string> = (name) => {
  if (!/^[A-Za-z_]\w*$/.test(name)) {
    return 'is not a variable name. Use letters, digits and "_", and do not start with a digit.';
  }
  if (name === "TZ") return "has a dedicated input. Use `timeZone`.";
  if (/^(https?|no)_proxy$/i.test(name)) return "has a dedicated input. Use `internetProxy`.";
  return reservedVariables.test(name) ? "is set by the component. Remove it." : undefined;
};

/** Names of the containers in the front-end's pod and in the preflight pod. */
export const reservedContainers: readonly string[] = [
  ...daemons.map(({ name }) => name),
  ..."database front-end metrics prepare raft restore".split(" "),
];

/** The published ports, and those of the hook manager, Raft, guacd and the metrics exporter. */
export const reservedPorts: readonly number[] = portTable
  .map(({ number }) => number)
  .concat(2101, 2102, 2635, 2636, 4822, 9925);
