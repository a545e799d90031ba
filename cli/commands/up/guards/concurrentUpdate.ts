import { readState } from "../../../lib/pulumi/state/checkpoint";
import type { JsonObject } from "../../../lib/util/json";
import type { Subject } from "../context";

/** The subject with the state of now, if somebody has deployed the stack since its plan was made; undefined if nobody has. */
export async function deployedSince<Known extends Pick<Subject, "backend" | "recorded">>(
  subject: Known,
): Promise<Known | undefined> {
  const { resources: recorded, isInterrupted } = await readState(subject.backend);
  if (stampOf(recorded) === stampOf(subject.recorded)) return undefined;
  return { ...subject, recorded, isInterrupted };
}

/** When each resource was written last. Their secrets may be encrypted anew each time. */
function stampOf(resources: readonly JsonObject[]): string {
  return JSON.stringify(resources.map(({ urn, id, modified }) => [urn, id, modified]));
}
