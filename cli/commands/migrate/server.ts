// The state of a server with OpenNebula's packages, and whether `migrate back` may overwrite that server.
import { CodedError } from "../../../components/util";
import { getDeployedRelease } from "../../lib/kubernetes/frontEnd";
import { getObjects, type JsonObject } from "../../lib/util/json";
import { parseState, type ServerState } from "./inventory";
import { getSeries } from "./plan";
import { call, type Program, sanitize } from "./program";

type Server = ServerState & { readonly server: Program };

/** The IDs with which this stack fences a server: that of its cutover, and that of its rollback. */
interface Fences {
  readonly migration: string | undefined;
  readonly hold: string | undefined;
}

/** Returns a server together with its current state. */
export async function readServer(server: Program): Promise<Server> {
  return { server, ...parseState(await call(server, "state")) };
}

/** Throws if a server has data that isn't this stack's. Starts that server again if the rollback has stopped it. */
export async function checkOwnership(servers: readonly Server[], fences: Fences): Promise<void> {
  const used = servers.find((server) => !server.isEmpty && !hasOwnData(server, fences));
  if (used === undefined) return;
  if (fences.hold !== undefined && used.fence === fences.hold) await call(used.server, "start");
  throw new CodedError(
    "ServerInUse",
    `${used.server.place} has a cloud that this migration hasn't stopped, and its data would be overwritten. Use --to with a new installation. ${describeFrontEnd(fences.hold)}`,
  );
}

// The rollback's fence alone proves nothing: the server may have been used between its check and its stop.
function hasOwnData(
  { fence, loaded, startedLoads, isRunning }: ServerState,
  { migration, hold }: Fences,
): boolean {
  if (fence !== undefined && fence === migration) return true;
  if (hold === undefined) return false;
  // An interrupted load into MySQL may have dropped the fence.
  const isStopped = fence === undefined ? !isRunning : fence === hold;
  return loaded === hold || (isStopped && startedLoads.includes(hold));
}

/** Throws unless the server can open the database of this front-end, or has already loaded it in the rollback `hold`. */
export function checkCompatibility(
  { server, version, backend, loaded }: Server,
  statefulSet: JsonObject,
  hold: string | undefined,
): void {
  if (hold !== undefined && loaded === hold) return;
  const ownVersion = getDeployedRelease(statefulSet).version ?? "";
  const variables = getObjects(statefulSet, "spec", "template", "spec", "containers").flatMap(
    (container) => getObjects(container, "env"),
  );
  const ownBackend = variables.some(
    ({ name, value }) => name === "OPENNEBULA_DB_BACKEND" && value === "mysql",
  )
    ? "mysql"
    : "sqlite";
  if (getSeries(ownVersion) === getSeries(version) && ownBackend === backend) return;
  const message = `${server.place} has OpenNebula ${version} with ${sanitize(backend)}, and can't open the data of ${ownVersion} with ${ownBackend}. Use --to with a matching installation, or --discard-changes. ${describeFrontEnd(hold)}`;
  throw new CodedError("VersionMismatch", message);
}

function describeFrontEnd(hold: string | undefined): string {
  return hold === undefined ? "Nothing was stopped." : "The front-end stays stopped until then.";
}
