import { hasPlaceholder } from "../../lib/evaluate/resources/outputs";
import { listInputs } from "../../lib/frontend/inputUses";
import { UsageError } from "../../lib/util/errors";
import { getObject, getObjects, getString, type JsonObject, pick } from "../../lib/util/json";

const inheritedKeys = listInputs(({ drill }) => drill);

// These services act on their own: hem runs hooks, guacd connects to consoles, and the others manage VMs and providers.
const disabledServices = ["hem", "guacd", "oneflow", "oneform", "oneks"];

/**
 * Derives the component arguments of a drill's front-end from those of the second site's stack.
 *
 * @param source The second site's restic host name, which is the default of `restore.host`.
 * @throws UsageError if the stack doesn't describe a second site.
 */
export function buildDrillArgs(args: JsonObject, source: string): JsonObject {
  checkSecondSite(args);
  const volumeKeys = ["size", "storageClass"];
  const storage = getObject(args, "storage");
  const password = getString(args, "backup", "password");
  const drillArgs = {
    ...pick(args, inheritedKeys),
    createNamespace: false,
    restore: { host: source, ...(password && { password }), ...getObject(args, "restore") },
    hypervisors: getObjects(args, "hypervisors").map(({ powerControl: _, ...host }) => host),
    services: {
      ...getObject(args, "services"),
      ...Object.fromEntries(disabledServices.map((name) => [name, { enabled: false }])),
    },
    storage: {
      ...pick(storage, volumeKeys),
      ...("datastores" in storage && {
        datastores: pick(getObject(storage, "datastores"), volumeKeys),
      }),
      retain: false,
    },
    // A bundled database server replaces an external one, which must stay empty for a real failover.
    ...("database" in args && { database: { bundled: getObject(args, "database", "bundled") } }),
    remotes: getObjects(args, "remotes").filter(isSelfContained),
    configFiles: getObjects(args, "configFiles").filter(isSelfContained),
    showback: { enabled: false },
  };
  const unknown = Object.entries(drillArgs).find(([, value]) => hasPlaceholder(value));
  if (unknown === undefined) return drillArgs;
  throw new UsageError(
    "UnresolvedInput",
    `The drill can't determine \`${unknown[0]}\`, because it is encrypted or depends on another resource. Set it in the stack configuration, and provide the stack's passphrase.`,
  );
}

function isSelfContained(file: JsonObject): boolean {
  return "content" in file || "directory" in file;
}

function checkSecondSite(args: JsonObject): void {
  const repository = getObject(args, "restore", "repository");
  if (
    !("s3" in repository || "sftp" in repository) ||
    getObjects(args, "hypervisors").length === 0
  ) {
    throw new UsageError(
      "NotASecondSite",
      "The stack doesn't describe a second site. Set `restore.repository` to the first site's immutable copy, and `hypervisors` to the second site's hosts.",
    );
  }
  if (getString(repository, "s3", "existingServiceAccount") !== undefined) {
    throw new UsageError(
      "NotASecondSite",
      "The drill runs in a temporary namespace, which lacks `restore.repository.s3.existingServiceAccount`. Use a read-only access key.",
    );
  }
}
