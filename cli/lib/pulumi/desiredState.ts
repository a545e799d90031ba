import { componentType } from "../../../components/util";
import { type Rehearsal, rehearse } from "../evaluate/evaluate";
import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { isMade } from "../evaluate/resources/placeholders";
import type { Registration } from "../evaluate/resources/resource";
import { covered, revealed } from "../evaluate/resources/secrets";
import { type ProviderSettings, settingsBy } from "../kubernetes/auth/kubeconfig";
import { isFrontEnd } from "../kubernetes/frontEndLabels";
import { kindOf, nameOf } from "../kubernetes/objectMeta";
import { asObject, type JsonObject, mapObject, textAt } from "../util/json";
import type { Options } from "./stackOptions";

/** A resource of the Kubernetes provider that the stack's program declares. */
export interface DeclaredResource {
  readonly type: string;
  /** Its name in Pulumi. */
  readonly name: string;
  /** The program only reads it. */
  readonly existing: boolean;
  /** The object as it would be applied; undefined for a patch that is merged into another one. */
  readonly object: JsonObject | undefined;
  /** The object's name is generated. */
  readonly isUnnamed: boolean;
  /** Paths in its option `ignoreChanges`. */
  readonly ignored: readonly string[];
  /** Undefined where a test has made it. */
  readonly urn?: string;
}

/** Result of a rehearsal of the stack. */
export interface RehearsedStack {
  /** Settings of the Kubernetes provider, as far as they are known without Pulumi. */
  readonly provider: ProviderSettings;
  readonly resources: readonly DeclaredResource[];
  readonly images: readonly ImageBuild[];
  /** Arguments of the front-ends, by their names. A secret is the text "secret". */
  readonly frontEnds?: Readonly<Record<string, JsonObject>>;
  /** Address of Sunstone, by the front-end's name; one that the cluster gives is a placeholder. */
  readonly sunstones?: Readonly<Record<string, string>>;
  /** All that the program has registered, in its order. */
  readonly registrations?: readonly Registration[];
}

/** Rehearses the stack, which leaves nothing behind. */
export async function rehearsedStack(options: Options): Promise<RehearsedStack> {
  const { stack, cwd, program, quiet = false } = options;
  return stackOf(await rehearse({ cwd, stack, program, quiet }));
}

/** What a rehearsal says of a stack's objects and front-ends. */
export function stackOf(rehearsal: Rehearsal): RehearsedStack {
  const { files, images } = rehearsal;
  const objects = new Map(files.map(({ urn, manifest }) => [urn, manifest.shown]));
  const resources = rehearsal.resources
    .filter(({ type }) => type.startsWith("kubernetes:"))
    .sort((a, b) => (a.urn < b.urn ? -1 : 1));
  const frontEnds = rehearsal.resources.filter(({ type }) => type === componentType);
  return {
    provider: providerOf(rehearsal),
    resources: resources.map(({ type, name, urn, existing, lifecycle }) => {
      const object = objects.get(urn);
      const isUnnamed = object !== undefined && isGenerated(nameOf(object) ?? "", name);
      return { type, name, existing, object, isUnnamed, ignored: lifecycle?.ignored ?? [], urn };
    }),
    images,
    frontEnds: Object.fromEntries(
      frontEnds.map(({ name, inputs }) => [name, asObject(covered(inputs, "secret"))]),
    ),
    registrations: rehearsal.resources,
    sunstones: Object.fromEntries(
      frontEnds.flatMap(({ name, outputs = null }) => {
        const address = textAt(outputs, "endpoints", "fireedge");
        return address === undefined ? [] : [[name, address]];
      }),
    ),
  };
}

/** The stack's objects of a kind. */
export function objectsOf(
  { resources }: Pick<RehearsedStack, "resources">,
  kind: string,
): JsonObject[] {
  return resources.flatMap(({ object }) => (object && kindOf(object) === kind ? [object] : []));
}

/** The StatefulSets of the stack's front-ends. */
export function frontEndsOf(stack: RehearsedStack): JsonObject[] {
  return objectsOf(stack, "StatefulSet").filter(isFrontEnd);
}

/** Settings of the default provider; those that only Pulumi can read count as encrypted. */
export function providerOf({
  defaultProvider,
  hasEnvironment,
}: Pick<Rehearsal, "defaultProvider" | "hasEnvironment">): ProviderSettings {
  if (hasEnvironment || isMade(defaultProvider)) return { isEncrypted: true };
  const found = mapObject(defaultProvider, revealed);
  return settingsBy((name) => textAt(found, name));
}

/** True if Pulumi, or a rehearsal, generated a name from a resource's. */
export function isGenerated(name: string, resource: string): boolean {
  return name.startsWith(`${resource}-`) && /^[0-9a-f]{8}$/.test(name.slice(resource.length + 1));
}
