import type { RehearsedStack } from "../../../lib/pulumi/desiredState";
import type { Told } from "../progress/engineEvents";

/**
 * What a stack's program declares, from the engine's preview: so the program needn't run once more. Undefined if it builds images,
 * since the engine doesn't say from which folder.
 */
export function declaredIn({ steps }: Told): RehearsedStack | undefined {
  const declared = steps.flatMap(({ op, new: now }) => (now && op !== "read" ? [now] : []));
  if (declared.some(({ type }) => /^docker(-build)?:/.test(type))) return undefined;
  // A replacement comes in several steps.
  const objects = new Map(declared.map((one) => [one.urn, one]));
  const resources = [...objects.values()]
    .filter(({ type }) => type.startsWith("kubernetes:") && !type.endsWith("Patch"))
    .map(({ type, urn, inputs }) => ({
      ...{ type, urn, existing: false, isUnnamed: false, ignored: [] },
      name: urn.split("::").at(-1) ?? "",
      object: inputs,
    }));
  return { provider: {}, resources, images: [] };
}
