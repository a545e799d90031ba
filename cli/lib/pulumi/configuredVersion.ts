import * as v from "valibot";
import { recommendedVersion } from "../../../components/util";
import type { Json } from "../util/json";
import { matchShape } from "../util/shape";
import type { Project } from "../yaml/project";
import type { InputName } from "./componentValues";

const versionInput = "version" satisfies InputName;

// YAML reads an unquoted 7.4 as a number.
const versionShape = v.pipe(v.union([v.string(), v.number()]), v.transform(String));
const projectConfigShape = v.object({ [versionInput]: v.object({ default: versionShape }) });

/** Returns the OpenNebula version that `up` deploys: the stack's `version`, or else the project's default. */
export function resolveVersion(stackVersion: Json | undefined, { config }: Project): string {
  const version = stackVersion ?? matchShape(projectConfigShape, config)?.[versionInput].default;
  return matchShape(versionShape, version) ?? recommendedVersion;
}
