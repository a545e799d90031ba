import { commandName } from "../../lib/args/parse";
import type { Api } from "../../lib/kubernetes/client";
import { instanceOf, isFrontEnd, releaseOf } from "../../lib/kubernetes/frontEndLabels";
import { nameOf, namespaceOf } from "../../lib/kubernetes/objectMeta";
import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import { liveStack, type Pair } from "../../lib/pulumi/liveObjects";
import { Failure } from "../../lib/util/errors";
import { type JsonObject, objectsAt, textAt } from "../../lib/util/json";

/** OpenNebula, and the image that has it. */
export interface Release {
  readonly version: string;
  readonly image: string;
  /** Secrets with logins to registries, by which nodes get the image. */
  readonly pullSecrets?: readonly string[];
}

/** A front-end whose upgrade is tried. */
export interface Subject {
  readonly name: string;
  readonly namespace: string;
  /** Declared arguments, without secrets. */
  readonly args: JsonObject;
  /** Undefined before the first `up`. */
  readonly running: Release | undefined;
  readonly declared: Release;
  /** CronJob that restores backups for proof: its Jobs open their repository. Undefined before the first `up`. */
  readonly verification: JsonObject | undefined;
}

/** The front-ends of a stack. Each must have backups, or begin with one. */
export async function subjectsOf(api: Api, stack: RehearsedStack): Promise<Subject[]> {
  const { pairs } = await liveStack(api, stack.resources);
  const sets = pairs.filter(({ declared }) => isFrontEnd(declared));
  if (sets.length === 0) throw new Failure("The stack declares no front-end.");
  return sets.map((set) => subjectOf(set, pairs, stack));
}

function subjectOf(
  { declared, live }: Pair,
  pairs: readonly Pair[],
  { frontEnds = {} }: RehearsedStack,
): Subject {
  const name = nameOf(declared) ?? "";
  const args = frontEnds[name] ?? {};
  if (live === undefined && !("restore" in args)) {
    throw new Failure(
      `${name} isn't deployed yet, and doesn't begin with a backup: there is nothing to upgrade.`,
    );
  }
  const isVerification = ({ resource, declared: job }: Pair): boolean =>
    resource.name === `${name}-backup-verify` && instanceOf(job) === name;
  const verification = live && pairs.find(isVerification)?.live;
  if (live !== undefined && verification === undefined) {
    throw new Failure(
      `${name} has no backups, and its twin begins with one; set backup, and run ${commandName} up.`,
    );
  }
  const running = live && releaseIn(live);
  const namespace = namespaceOf(declared) ?? "default";
  return { name, namespace, args, running, declared: releaseIn(declared), verification };
}

function releaseIn(set: JsonObject): Release {
  const { version = "", image = "" } = releaseOf(set);
  const secrets = objectsAt(set, "spec", "template", "spec", "imagePullSecrets");
  return { version, image, pullSecrets: secrets.flatMap((one) => textAt(one, "name") ?? []) };
}
