import { bundledReference } from "../database";
import { comparedVersions, errorMessage, type Inputs, isSameAt, valueAt } from "../validation";
import { hasFailed } from "./lastDeployment";

const property = "database.bundled.reference";

/**
 * Fails an update that gives the data of a bundled server to an older one, at preview already: MariaDB doesn't go back. After a deployment that
 * failed, the newer one may never have started.
 */
export function checkServerVersion({ oldInputs, newInputs, oldOutputs }: Inputs): void {
  if (hasFailed(oldOutputs) || isSameAt(["namespace"], oldInputs, newInputs) !== true) return;
  const [from, to] = [oldInputs, newInputs].map(referenceIn);
  const [before, after] = [from, to].map(lineOf);
  if (before === undefined || after === undefined || comparedVersions(after, before) >= 0) return;
  const violation = `is older than the ${String(from)} of the last deployment, which has changed the data; give that one or a newer one.`;
  throw new Error(errorMessage(property, to, violation));
}

function referenceIn(inputs: unknown): unknown {
  const bundled = valueAt(inputs, ["database", "bundled"]);
  return bundled === undefined ? undefined : (valueAt(bundled, ["reference"]) ?? bundledReference);
}

/** The line of versions that an image's tag names, such as "11.4"; undefined if it names none. */
function lineOf(reference: unknown): string | undefined {
  if (typeof reference !== "string") return undefined;
  return /:(\d+\.\d+)[^/:]*(?:@.*)?$/.exec(reference)?.[1];
}
