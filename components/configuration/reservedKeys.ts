import { type Daemon, daemons, type FixedKey } from "../daemons";
import type { Violation } from "../validation";
import { isKeyWithin } from "./keyPath";

const oned = "/etc/one/oned.conf";
const monitord = "/etc/one/monitord.conf";

/** A configuration key that the component sets, or whose packaged value it relies on. */
interface ReservedKey {
  readonly file: string;
  /** Path of the key. It is compared ignoring case, quotes and colons. */
  readonly path: string;
  /** Why users can't set the key, and what to do instead. Completes a sentence about the key. */
  readonly reason: string;
}

const reasons: Readonly<Record<FixedKey, string>> = {
  inThePod: "the services in the pod use the packaged value to reach each other",
  served: "Services and probes rely on the packaged value",
  toOutput: "logs must go to the container's output",
};

const reservedKeys: readonly ReservedKey[] = [
  // Reserve the keys that the component's inputs set, so that `settings` can't contradict those inputs.
  reserveForInput(oned, "HOSTNAME", "hostname"),
  reserveForInput(oned, "ONEGATE_ENDPOINT", "onegateEndpoint"),
  ...["BACKEND", "SERVER", "PORT", "USER", "PASSWD", "DB_NAME"].map((key) =>
    reserveForInput(oned, `DB/${key}`, "database"),
  ),
  reserveForInput(monitord, "NETWORK/MONITOR_ADDRESS", "monitorAddress"),
  reserveForInput(monitord, "NETWORK/PORT", "monitorPort"),
  reserveForInput(monitord, "NETWORK/PUBKEY", "encryptMonitoring"),
  reserveForInput(monitord, "NETWORK/PRIKEY", "encryptMonitoring"),
  reserveForInput("/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf", ":tproxy", "tproxy"),
  reserve(oned, ["PORT", "GRPC_PORT", "LISTEN_ADDRESS", "GRPC_LISTEN_ADDRESS"], reasons.served),
  reserve(oned, ["LOG/SYSTEM"], reasons.toOutput),
  reserve(oned, ["DB/ENCODING"], "the pod's tools rely on oned using the tables' character set"),
  reserve(oned, ["DATASTORE_LOCATION"], "the data volume is mounted there"),
  reserve(oned, ["FEDERATION/SERVER_ID"], "`replicas` determines it"),
  reserve(oned, ["HM_MAD/EXECUTABLE", "HM_MAD/ARGUMENTS"], reasons.inThePod),
  reserve(
    oned,
    ["NAME", "EXECUTABLE", "ARGUMENTS"].flatMap((key) => [
      `IM_MAD/monitord/${key}`,
      `IM_MAD/${key}`,
    ]),
    "it starts the proxy that authenticates monitoring data",
  ),
  reserve(monitord, ["NETWORK/ADDRESS"], reasons.served),
  reserve(monitord, ["LOG/SYSTEM"], "enrollment reads the log file to report monitoring failures"),
  reserve("/etc/one/guacd", ["OPTS"], "guacd is started without this file"),
  ...daemons.map(listDaemonKeys),
].flat();

/** Raft settings that users can't override, because the component sets a different election timeout in each pod. */
const raftKeys: readonly ReservedKey[] = [
  reserveForInput(oned, "RAFT/ELECTION_TIMEOUT_MS", "raft.electionTimeoutMilliseconds"),
  reserveForInput(oned, "RAFT/XMLRPC_TIMEOUT_MS", "raft.electionStaggerMilliseconds"),
].flat();

/** Returns an error message if the user may not set this key, or a key nested in it. */
export function checkReservedKey(
  file: string,
  path: string,
  hasReplicas = false,
): Violation | undefined {
  const keys = hasReplicas ? [...reservedKeys, ...raftKeys] : reservedKeys;
  for (const key of keys.filter((reserved) => reserved.file === file)) {
    if (isKeyWithin(key.path, path)) return `in ${file} ${key.reason}`;
    if (isKeyWithin(path, key.path)) {
      return `in ${file} is an entire block. Set its keys individually. Its key ${key.path} ${key.reason}`;
    }
  }
  return undefined;
}

/** Returns true if the component sets keys in this file, or relies on their packaged values. */
export function hasReservedKeys(file: string): boolean {
  return reservedKeys.some((key) => key.file === file);
}

function listDaemonKeys({ configuration }: Daemon): ReservedKey[] {
  const { file = "", fixed: keys = {} } = configuration ?? {};
  return (["served", "inThePod", "toOutput"] as const).flatMap((reason) =>
    reserve(file, keys[reason] ?? [], reasons[reason]),
  );
}

function reserveForInput(file: string, path: string, name: string): ReservedKey[] {
  return [{ file, path, reason: `has a dedicated input. Use \`${name}\`.` }];
}

function reserve(file: string, paths: readonly string[], why: string): ReservedKey[] {
  return paths.map((path) => ({ file, path, reason: `is reserved, because ${why}. Remove it.` }));
}
