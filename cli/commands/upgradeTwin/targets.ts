import { commandName } from "../../lib/args/parser";
import type { KubeApi } from "../../lib/kubernetes/client";
import { getInstanceName, isFrontEnd, getDeployedRelease } from "../../lib/kubernetes/frontEnd";
import type { CronJob, StatefulSet } from "../../lib/kubernetes/kinds";
import { getObjectKey, getPodSpec } from "../../lib/kubernetes/objects";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import type { DesiredState } from "../../lib/pulumi/desiredState";
import { readLiveStack, type ObjectPair } from "../../lib/pulumi/liveStack";
import { UsageError } from "../../lib/util/errors";
import { listKnownItems } from "../../lib/util/serialized";

/** An OpenNebula version and the container image that provides it. */
export interface ImageRelease {
  readonly version: string;
  readonly image: string;
  readonly pullSecrets?: readonly string[];
}

export interface UpgradeTarget {
  readonly name: string;
  readonly namespace: string;
  /** Component arguments from the program, without secrets. */
  readonly args: FrontEndInputs;
  /** The deployed version and image. Undefined before the first `up`. */
  readonly running: ImageRelease | undefined;
  readonly declared: ImageRelease;
  /** The backup verification CronJob, whose pod template can access the repository. Undefined before the first `up`. */
  readonly verification: CronJob | undefined;
}

/** Lists a stack's front-ends. Each must have backups or, if it isn't deployed yet, a `restore` source. `asUndeployed` selects the latter. */
export async function listUpgradeTargets(
  api: KubeApi,
  stack: DesiredState,
  asUndeployed = false,
): Promise<UpgradeTarget[]> {
  const { pairs } = await readLiveStack(api, stack.resources);
  const frontEnds = pairs.filter(({ declared }) => isFrontEnd(declared));
  if (frontEnds.length === 0) throw new UsageError("NoFrontEnd", "The stack has no front-end.");
  return frontEnds.map((frontEnd) =>
    toUpgradeTarget(asUndeployed ? { ...frontEnd, live: undefined } : frontEnd, pairs, stack),
  );
}

function toUpgradeTarget(
  { declared, live }: ObjectPair,
  pairs: readonly ObjectPair[],
  { frontEnds = {} }: DesiredState,
): UpgradeTarget {
  const { name, namespace } = getObjectKey(declared);
  const args = frontEnds[name] ?? {};
  if (live === undefined && args.restore === undefined) {
    throw new UsageError(
      "NotDeployed",
      `Front-end ${name} isn't deployed and has no restore source, so there is nothing to upgrade.`,
    );
  }
  const isVerification = ({ resource, declared: job }: ObjectPair): boolean =>
    resource.name === `${name}-backup-verify` && getInstanceName(job) === name;
  const verification = live && pairs.find(isVerification)?.live;
  if (live !== undefined && verification === undefined) {
    throw new UsageError(
      "BackupNotConfigured",
      `Front-end ${name} has no backups to create a clone from. Set backup, then run ${commandName} up.`,
    );
  }
  const running = live && readRelease(live);
  return { name, namespace, args, running, declared: readRelease(declared), verification };
}

function readRelease(statefulSet: StatefulSet): ImageRelease {
  const { version = "", image = "" } = getDeployedRelease(statefulSet);
  const secrets = listKnownItems(getPodSpec(statefulSet).imagePullSecrets);
  const pullSecrets = secrets.flatMap((secret) => secret.name || []);
  return { version, image, pullSecrets };
}
