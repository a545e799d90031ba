import * as pulumi from "@pulumi/pulumi";
import { storeAt } from "../backupReplication";
import type { JobArgs } from "../image";
import { claimVolume, createSecret, type Scope, secretVolume } from "../kubernetes";
import { repositoryFolder, type RepositorySettings, resticRepository } from "./repository";

/** A repository, and what opens it. */
export interface OpenedRepository {
  readonly repository: RepositorySettings;
  /** Name of the front-end's backups in it. */
  readonly host: pulumi.Output<string>;
  /** Its password, and the former one while it changes. */
  readonly passwords: readonly pulumi.Output<string>[];
  /** Name of the claim whose volume has it, if it is on one. */
  readonly claim: pulumi.Input<string> | undefined;
}

/** Name of a front-end's backups in its repository. */
export function snapshotHost(
  { name, namespace }: Pick<Scope, "name" | "namespace">,
  { host }: { readonly host?: string },
): pulumi.Output<string> {
  return host === undefined ? pulumi.interpolate`${namespace}/${name}` : pulumi.output(host);
}

/** Puts passwords and keys of a repository into a Secret. Returns what a container needs to open it. */
export function createAccess(
  scope: Scope,
  resource: string,
  component: string,
  { repository, host, passwords: [password, former], claim }: OpenedRepository,
): Pick<JobArgs, "env" | "volumes" | "volumeMounts"> {
  const store = storeAt(repository);
  const secrets = given({ password, "former-password": former, ...store?.secrets });
  const secret = createSecret(scope, resource, Object.fromEntries(secrets), component);
  const [folder, files] = ["repository", "repository-secrets"];
  return {
    env: [
      { name: "OPENNEBULA_BACKUP_REPOSITORY", value: resticRepository(repository) },
      { name: "OPENNEBULA_BACKUP_HOST", value: host },
      ...given(store?.variables ?? {}).map(([name, value]) => ({ name, value })),
    ],
    volumes: [
      secretVolume(files, secret),
      ...(claim === undefined ? [] : [claimVolume(folder, claim)]),
    ],
    volumeMounts: [
      { name: files, mountPath: "/etc/opennebula/repository", readOnly: true },
      ...(claim === undefined ? [] : [{ name: folder, mountPath: repositoryFolder }]),
    ],
  };
}

function given(
  values: Readonly<Record<string, pulumi.Input<string> | undefined>>,
): [string, pulumi.Input<string>][] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value]],
  );
}
