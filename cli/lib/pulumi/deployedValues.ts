import { componentType } from "../../../components/util";
import { hasPlaceholder } from "../evaluate/resources/outputs";
import { signatureKey } from "../evaluate/resources/registration";
import { isSecret } from "../evaluate/resources/secrets";
import {
  getValue,
  isObject,
  type Json,
  type JsonObject,
  replaceDeep,
  someDeep,
} from "../util/json";
import { limits } from "../util/limits";
import type { DeployedValues, DesiredState } from "./desiredState";
import type { Backend } from "./state/backend";

/**
 * Reads the settings of a stack's ESC environments, and the values that the front-ends' unknown inputs had in the last
 * update. Secrets are omitted. Returns undefined if there are no such values.
 */
export async function readDeployedValues(
  { registrations = [], hasEnvironment = false }: DesiredState,
  backend: Backend | undefined,
): Promise<DeployedValues | undefined> {
  if (backend?.configuration === undefined) return undefined;
  const settings = Object.entries(hasEnvironment ? backend.configuration.values : {})
    .filter(([, entry]) => entry.secret !== true)
    .map(([key, entry]) => [key, entry.value ?? ""] as const);
  const frontEnds = registrations.filter(({ type }) => type === componentType);
  const incomplete = frontEnds
    // The component looks up its values by name, which front-ends under different parents can share.
    .filter(({ name, urn }) => frontEnds.every((other) => other.name !== name || other.urn === urn))
    .map(({ name, urn, inputs }) => ({ name, urn, paths: listUnknownPaths(inputs) }))
    .filter(({ paths }) => paths.length > 0);
  if (settings.length + incomplete.length === 0) return undefined;
  const state = incomplete.length === 0 ? undefined : await backend.exportState();
  const resources = state?.deployment.resources ?? [];
  const deployed = incomplete.map(({ name, urn, paths }) => {
    const inputs = resources.find((resource) => resource.urn === urn)?.inputs;
    return [name, pickValues(inputs, paths, limits.settings / 4 / incomplete.length)] as const;
  });
  return { decrypted: Object.fromEntries(settings), deployed: Object.fromEntries(deployed) };
}

function listUnknownPaths(inputs: JsonObject): (readonly string[])[] {
  const paths: (readonly string[])[] = [];
  replaceDeep(inputs, (part, path) => {
    if (typeof part === "string" && hasPlaceholder(part)) paths.push(path);
    return isSecret(part) ? part : undefined;
  });
  return paths;
}

/** Returns the values at the paths, up to a total size, because they reach the program in an environment variable. */
function pickValues(
  inputs: Json | undefined,
  paths: readonly (readonly string[])[],
  maxBytes: number,
): JsonObject {
  const values: JsonObject = {};
  let remaining = maxBytes;
  for (const path of paths) {
    const value = getValue(inputs, ...path);
    const bytes = Buffer.byteLength(JSON.stringify([path, value]));
    const hasSecret = someDeep(value, (part) => isObject(part) && signatureKey in part);
    if (value === undefined || value === null || hasSecret || bytes > remaining) continue;
    values[JSON.stringify(path)] = value;
    remaining -= bytes;
  }
  return values;
}
