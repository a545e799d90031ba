import { commandName } from "../../lib/args/parse";
import type { Api } from "../../lib/kubernetes/client";
import { instanceOf, isFrontEnd, releaseOf } from "../../lib/kubernetes/frontEndLabels";
import { getObjectKey } from "../../lib/kubernetes/objectMeta";
import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import { liveStack, type Pair } from "../../lib/pulumi/liveObjects";
import { UsageError } from "../../lib/util/errors";
import { type JsonObject, objectsAt, textAt } from "../../lib/util/json";

/** An OpenNebula version and the container image that provides it. */
export interface Release {
  readonly version: string;
  readonly image: string;
  /** Names of the image pull Secrets. */
  readonly pullSecrets?: readonly string[];
}

/** A front-end whose upgrade is tested. */
export interface Subject {
  readonly name: string;
  readonly namespace: string;
  /** Component arguments from the program, without secrets. */
  readonly args: JsonObject;
  /** Undefined before the first `up`. */
  readonly running: Release | undefined;
  readonly declared: Release;
  /** The backup verification CronJob, whose pod template can access the repository. Undefined before the first `up`. */
  readonly verification: JsonObject | undefined;
}

/** Lists a stack's front-ends. Each must have backups or, if it isn't deployed yet, a `restore` source. */
export async function subjectsOf(api: Api, stack: RehearsedStack): Promise<Subject[]> {
  const { pairs } = await liveStack(api, stack.resources);
  const frontEnds = pairs.filter(({ declared }) => isFrontEnd(declared));
  if (frontEnds.length === 0) throw new UsageError("NoFrontEnd", "The stack has no front-end.");
  return frontEnds.map((frontEnd) => toUpgradeTarget(frontEnd, pairs, stack));
}

function toUpgradeTarget(
  { declared, live }: Pair,
  pairs: readonly Pair[],
  { frontEnds = {} }: RehearsedStack,
): Subject {
  const { name, namespace } = getObjectKey(declared);
  const args = frontEnds[name] ?? {};
  if (live === undefined && !("restore" in args)) {
    throw new UsageError(
      "NotDeployed",
      `Front-end ${name} isn't deployed and has no restore source, so there is nothing to upgrade.`,
    );
  }
  const isVerification = ({ resource, declared: job }: Pair): boolean =>
    resource.name === `${name}-backup-verify` && instanceOf(job) === name;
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

function readRelease(statefulSet: JsonObject): Release {
  const { version = "", image = "" } = releaseOf(statefulSet);
  const secrets = objectsAt(statefulSet, "spec", "template", "spec", "imagePullSecrets");
  return { version, image, pullSecrets: secrets.flatMap((secret) => textAt(secret, "name") ?? []) };
}
