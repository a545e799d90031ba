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

/** A Kubernetes resource that the stack's program declares. */
export interface DeclaredResource {
  readonly type: string;
  /** The Pulumi resource name. */
  readonly name: string;
  /** True if the program only reads the object. */
  readonly existing: boolean;
  /** The object as it would be applied. Undefined for a patch that is merged into another object. */
  readonly object: JsonObject | undefined;
  /** True if Pulumi auto-names the object. */
  readonly isUnnamed: boolean;
  /** The paths in the resource option `ignoreChanges`. */
  readonly ignored: readonly string[];
  /** Undefined only in test fixtures. */
  readonly urn?: string;
}

/** What a stack's program declares, according to an offline evaluation or a preview. */
export interface RehearsedStack {
  /** Settings of the Kubernetes provider, as far as they are known without Pulumi. */
  readonly provider: ProviderSettings;
  readonly resources: readonly DeclaredResource[];
  readonly images: readonly ImageBuild[];
  /** Front-end inputs by name. Secret values are replaced with the string "secret". */
  readonly frontEnds?: Readonly<Record<string, JsonObject>>;
  /** Sunstone URLs by front-end name. An address that the cluster assigns is a placeholder. */
  readonly sunstones?: Readonly<Record<string, string>>;
  /** All resources that the program registered, in order. */
  readonly registrations?: readonly Registration[];
}

/** Evaluates the stack's program offline, without side effects. */
export async function rehearsedStack(options: Options): Promise<RehearsedStack> {
  const { stack, cwd, program, quiet = false } = options;
  return stackOf(await rehearse({ cwd, stack, program, quiet }));
}

/** Extracts the Kubernetes objects and front-ends from an evaluation. */
export function stackOf(evaluation: Rehearsal): RehearsedStack {
  const { files, images } = evaluation;
  const objects = new Map(files.map(({ urn, manifest }) => [urn, manifest.shown]));
  const resources = evaluation.resources
    .filter(({ type }) => type.startsWith("kubernetes:"))
    .sort((a, b) => (a.urn < b.urn ? -1 : 1));
  const frontEnds = evaluation.resources.filter(({ type }) => type === componentType);
  return {
    provider: providerOf(evaluation),
    resources: resources.map(({ type, name, urn, existing, lifecycle }) => {
      const object = objects.get(urn);
      const isUnnamed = object !== undefined && isGenerated(nameOf(object) ?? "", name);
      return { type, name, existing, object, isUnnamed, ignored: lifecycle?.ignored ?? [], urn };
    }),
    images,
    frontEnds: Object.fromEntries(
      frontEnds.map(({ name, inputs }) => [name, asObject(covered(inputs, "secret"))]),
    ),
    registrations: evaluation.resources,
    sunstones: Object.fromEntries(
      frontEnds.flatMap(({ name, outputs = null }) => {
        const address = textAt(outputs, "endpoints", "fireedge");
        return address === undefined ? [] : [[name, address]];
      }),
    ),
  };
}

/** Returns the stack's Kubernetes objects of the given kind. */
export function objectsOf(
  { resources }: Pick<RehearsedStack, "resources">,
  kind: string,
): JsonObject[] {
  return resources.flatMap(({ object }) => (object && kindOf(object) === kind ? [object] : []));
}

export function frontEndsOf(stack: RehearsedStack): JsonObject[] {
  return objectsOf(stack, "StatefulSet").filter(isFrontEnd);
}

/** Returns the default provider's settings. Settings that only Pulumi can resolve are reported as encrypted. */
export function providerOf({
  defaultProvider,
  hasEnvironment,
}: Pick<Rehearsal, "defaultProvider" | "hasEnvironment">): ProviderSettings {
  if (hasEnvironment || isMade(defaultProvider)) return { isEncrypted: true };
  const settings = mapObject(defaultProvider, revealed);
  return settingsBy((name) => textAt(settings, name));
}

/** Returns true if `name` is the resource name plus the random suffix of Pulumi's auto-naming. */
export function isGenerated(name: string, resource: string): boolean {
  return name.startsWith(`${resource}-`) && /^[0-9a-f]{8}$/.test(name.slice(resource.length + 1));
}
