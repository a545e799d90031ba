import { load } from "js-yaml";
import { readFixture } from "../projectFiles";

/** A user program whose objects depend on Secrets and ConfigMaps that get replaced. */
export const cascadingProgram = readFixture("programs/cascade.js");
export const cascadeNamespace = "cascade-test";

/** A user program that sets replacement options on its resources. Its provider renders the objects to files. */
export const lifecycleProgram = readFixture("programs/lifecycle.js");

/**
 * The expected steps of each program when its text input changes, and of `lifecycleProgram` when its directory changes.
 */
export const expectedReplacements = load(readFixture("replacements.yaml")) as Readonly<
  Record<"cascading" | "lifecycle" | "moved", readonly string[]>
>;
