import { engineVersion, MissingPulumi, type Place, type Pulumi } from "../pulumi/cli/runner";
import type { Backend } from "../pulumi/state/backend";
import { loginAdvice } from "../pulumi/state/localBackend";
import { errorText } from "../util/errors";
import { ok, fails, warning, type Finding } from "./result";

/** Checks whether Pulumi is installed, in a version that the project accepts. */
export async function engineFinding(
  pulumi: Pulumi,
  place: Place,
  required: string | undefined,
): Promise<Finding> {
  try {
    return ok(`Pulumi ${await engineVersion(pulumi, place, required)}.`);
  } catch (error) {
    return fails(errorText(error));
  }
}

/** Checks whether Pulumi has a backend for the stack's state. */
export async function stateFinding(backend: Promise<Backend | undefined>): Promise<Finding> {
  try {
    return (await backend) === undefined ? warning(loginAdvice) : ok("has a backend.");
  } catch (error) {
    if (!(error instanceof MissingPulumi)) return warning(errorText(error));
    return warning("isn't checked, since that needs Pulumi.");
  }
}
