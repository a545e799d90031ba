import type { S3Bucket } from "../../../components/repository";
import { componentType } from "../../../components/util";
import { revealSecrets } from "../../lib/evaluate/resources/secrets";
import type { KubeApi } from "../../lib/kubernetes/client";
import { getObjectKey } from "../../lib/kubernetes/objects";
import { type FrontEndInputs, toFrontEndInputs } from "../../lib/pulumi/componentValues";
import { type DesiredState, listFrontEndStatefulSets } from "../../lib/pulumi/desiredState";
import type { StackOptions } from "../../lib/pulumi/options";
import { evaluateWithSecrets } from "../../lib/pulumi/secrets";
import type { Backend } from "../../lib/pulumi/state/backend";
import { UsageError } from "../../lib/util/errors";
import { getKnownObject, getPlainString, type SerializedFields } from "../../lib/util/serialized";

/** The name and namespace of the front-end that a failover would deploy. */
export interface SecondSite {
  readonly name: string;
  readonly namespace: string;
}

export function findSecondSite(stack: DesiredState): SecondSite {
  const [frontEnd, second] = listFrontEndStatefulSets(stack);
  if (frontEnd === undefined) throw new UsageError("NoFrontEnd", "The stack has no front-end.");
  if (second === undefined) return getObjectKey(frontEnd);
  const message = "The stack has several front-ends. Give the second site a dedicated stack.";
  throw new UsageError("AmbiguousFrontEnd", message);
}

export async function isDeployed(api: KubeApi, { name, namespace }: SecondSite): Promise<boolean> {
  return (
    (await api.find({ apiVersion: "apps/v1", kind: "StatefulSet", name, namespace })) !== undefined
  );
}

/** Returns the component arguments of the stack's only front-end, with their secrets in plaintext. */
export async function readPlaintextArgs(
  options: StackOptions,
  backend: Backend | undefined,
): Promise<FrontEndInputs> {
  const { resources } = await evaluateWithSecrets(options, backend);
  return toFrontEndInputs(
    revealSecrets(resources.find(({ type }) => type === componentType)?.inputs ?? {}),
  );
}

// A drill runs no backups, so the following checks find the backup settings that would fail after a real failover.

/** Returns "ENDPOINT/BUCKET/PREFIX" for an `s3` argument, or an empty string. */
function formatLocation(s3: SerializedFields<S3Bucket> | undefined): string {
  return [s3?.endpoint, s3?.bucket, s3?.prefix]
    .map((part) => getPlainString(part)?.replace(/\/+$/, ""))
    .filter(Boolean)
    .join("/");
}

/** Throws if one of the second site's repositories is in one of the first site's S3 locations. */
export function rejectFirstSiteBuckets(args: FrontEndInputs, locations: readonly string[]): void {
  const { backup, vmBackup } = args;
  const repositories = {
    "backup.repository": backup?.repository,
    "backup.copy": backup?.copy,
    "vmBackup.repository": vmBackup?.repository,
    "vmBackup.copy": vmBackup?.copy,
  };
  for (const [path, repository] of Object.entries(repositories)) {
    const location = formatLocation(repository?.s3);
    if (location === "" || !locations.includes(location)) continue;
    throw new UsageError(
      "NotASecondSite",
      `\`${path}\` is the first site's location ${location}, which is read-only after a failover. Use another bucket or prefix.`,
    );
  }
}

/** Throws if the second site would write to the repository that it restores from. Returns warnings. */
export function checkOwnBackups(args: FrontEndInputs): string[] {
  rejectFirstSiteBuckets(args, [formatLocation(args.restore?.repository?.s3)]);
  if (args.backup?.repository === undefined || args.vmBackup === undefined) {
    return [
      "The stack lacks `backup.repository` or `vmBackup`, so the second site has no backups outside its cluster after a failover, and can't fail back.",
    ];
  }
  return getKnownObject(args.backup)?.password !== undefined
    ? []
    : [
        "`backup.password` isn't set. `destroy` deletes a generated password, so a failover after a failback couldn't open this site's repositories.",
      ];
}
