import { engineVersion, MissingPulumi, type Place, type Pulumi } from "../pulumi/cli/runner";
import type { Backend } from "../pulumi/state/backend";
import { loginAdvice } from "../pulumi/state/localBackend";
import { errorText } from "../util/errors";
import { ok, fails, warning, type Finding } from "./result";

/** Checks that Pulumi is installed, in a version that the project accepts. */
export async function engineFinding(
  pulumi: Pulumi,
  execOptions: Place,
  required: string | undefined,
): Promise<Finding> {
  try {
    return ok(`Pulumi ${await engineVersion(pulumi, execOptions, required)}.`);
  } catch (error) {
    return fails(errorText(error));
  }
}

/** Checks that Pulumi is logged in to a state backend. */
export async function stateFinding(backend: Promise<Backend | undefined>): Promise<Finding> {
  try {
    return (await backend) === undefined ? warning(loginAdvice) : ok("A backend is configured.");
  } catch (error) {
    if (!(error instanceof MissingPulumi)) return warning(errorText(error));
    return warning("Skipped: Pulumi isn't installed.");
  }
}
