import type * as pulumi from "@pulumi/pulumi";
import type { Problems } from "../validation";
import type { RepositorySettings } from "./repository";
import { type BackupSettings, datastores } from "./settings";

/** The settings by which the front-end's own pod reaches a repository. */
interface PodRepositories {
  readonly backup?: Pick<BackupSettings, "include" | "repository">;
  readonly restore?: { readonly repository: RepositorySettings };
}

/** The user's ServiceAccounts that the pod needs: it restores, and it backs images up. */
function neededAccounts({ backup, restore }: PodRepositories): pulumi.Input<string>[] {
  const repositories = [
    restore?.repository,
    backup?.include.includes(datastores) ? backup.repository : undefined,
  ];
  return repositories.flatMap((repository) => repository?.s3?.existingServiceAccount ?? []);
}

/** Adds the user's ServiceAccount that the front-end's pod has; it is undefined if the pod opens no bucket by one. */
export function withPodAccount<T extends PodRepositories>(
  settings: T,
): T & { readonly account: pulumi.Input<string> | undefined } {
  return { ...settings, account: neededAccounts(settings)[0] };
}

/** Refuses two accounts for one pod. */
export function checkPodAccount(problems: Problems, settings: PodRepositories): void {
  const [account, other = account] = neededAccounts(settings);
  if (typeof account !== "string" || typeof other !== "string" || account === other) return;
  problems.add(
    "restore.repository.s3.existingServiceAccount",
    account,
    `isn't the one of \`backup\`, and the front-end's pod, which backs images up, has only one; give "${other}", and let it read this bucket too.`,
  );
}
