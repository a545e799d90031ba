import type { OpenNebulaArgs } from "../../../components/args";
import type { Restore } from "../../../components/backup";
import type { Services } from "../../../components/daemons";
import type { RemotesFile } from "../../../components/remotes";
import { hasPlaceholder } from "../../lib/evaluate/resources/outputs";
import { listInputs } from "../../lib/frontend/inputUses";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import type { Draft } from "../../lib/pulumi/inputDraft";
import { UsageError } from "../../lib/util/errors";
import { type JsonObject, pick } from "../../lib/util/json";
import { getKnownObject, listKnownItems, type SerializedFields } from "../../lib/util/serialized";

const inheritedKeys = listInputs(({ drill }) => drill);

const disabled = { enabled: false } satisfies Services["hem"];
// These services act on their own: hem runs hooks, guacd connects to consoles, and the others manage VMs and providers.
const disabledServices: SerializedFields<Services> = {
  hem: disabled,
  guacd: disabled,
  oneflow: disabled,
  oneform: disabled,
  oneks: disabled,
};

/**
 * Derives the component arguments of a drill's front-end from those of the second site's stack.
 *
 * @param source The second site's restic host name, which is the default of `restore.host`.
 * @throws UsageError if the stack doesn't describe a second site.
 */
export function buildDrillArgs(args: FrontEndInputs, source: string): FrontEndInputs {
  checkSecondSite(args);
  const drillArgs: Draft<OpenNebulaArgs> = {
    ...pick<JsonObject, string>(args, inheritedKeys),
    createNamespace: false,
    restore: buildRestore(args, source),
    hypervisors: listKnownItems(args.hypervisors).map(({ powerControl: _, ...host }) => host),
    services: { ...getKnownObject(args.services), ...disabledServices },
    storage: buildStorage(args),
    remotes: listKnownItems(args.remotes).filter(isSelfContained),
    configFiles: listKnownItems(args.configFiles).filter(isSelfContained),
    backup: { enabled: false },
    showback: { enabled: false },
  };
  // A bundled database server replaces an external one, which must stay empty for a real failover.
  if (args.database !== undefined) {
    const { bundled } = getKnownObject(args.database) ?? {};
    drillArgs.database = { bundled: getKnownObject(bundled) ?? {} };
  }
  const unknown = Object.entries(drillArgs).find(([, value]) => hasPlaceholder(value));
  if (unknown === undefined) return drillArgs;
  throw new UsageError(
    "UnresolvedInput",
    `The drill can't determine \`${unknown[0]}\`, because it is encrypted or depends on another resource. Set it in the stack configuration, and provide the stack's passphrase.`,
  );
}

function buildRestore({ backup, restore }: FrontEndInputs, source: string): Draft<Restore> {
  const defaults: Draft<Restore> = { host: source };
  if (backup?.password) defaults.password = backup.password;
  return { ...defaults, ...getKnownObject(restore) };
}

/** Returns volumes with the second site's sizes and StorageClasses, which are deleted with the drill. */
function buildStorage({ storage }: FrontEndInputs): FrontEndInputs["storage"] {
  const volumeKeys = ["size", "storageClass"] as const;
  const volume = pick(getKnownObject(storage), volumeKeys);
  if (storage?.datastores === undefined) return { ...volume, retain: false };
  return {
    ...volume,
    datastores: pick(getKnownObject(storage.datastores), volumeKeys),
    retain: false,
  };
}

function isSelfContained(file: SerializedFields<RemotesFile>): boolean {
  return file.content !== undefined || file.directory !== undefined;
}

function checkSecondSite(args: FrontEndInputs): void {
  const { s3, sftp } = args.restore?.repository ?? {};
  const hasRemoteRepository = s3 !== undefined || sftp !== undefined;
  if (!hasRemoteRepository || listKnownItems(args.hypervisors).length === 0) {
    throw new UsageError(
      "NotASecondSite",
      "The stack doesn't describe a second site. Set `restore.repository` to the first site's immutable copy, and `hypervisors` to the second site's hosts.",
    );
  }
  if (s3?.existingServiceAccount) {
    throw new UsageError(
      "NotASecondSite",
      "The drill runs in a temporary namespace, which lacks `restore.repository.s3.existingServiceAccount`. Use a read-only access key.",
    );
  }
}
