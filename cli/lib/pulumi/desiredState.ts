import { type ProviderSettings, collectProviderSettings } from "../../../components/kubeClient";
import { componentType } from "../../../components/util";
import { type Evaluation, type EvaluationOptions, evaluateProgram } from "../evaluate/evaluation";
import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { hasPlaceholder } from "../evaluate/resources/outputs";
import { getProviderUrn, type Registration } from "../evaluate/resources/registration";
import { maskSecrets, revealSecrets } from "../evaluate/resources/secrets";
import { isFrontEnd } from "../kubernetes/frontEnd";
import type { Kinds, StatefulSet } from "../kubernetes/kinds";
import { getKind, getName } from "../kubernetes/objects";
import { type JsonObject, mapObject } from "../util/json";
import { getPlainString } from "../util/serialized";
import { type FrontEndInputs, getRecordedOutputs, toFrontEndInputs } from "./componentValues";
import type { StackOptions } from "./defaultStack";

/** A Kubernetes resource that the stack's program declares. */
export interface DesiredResource {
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
  /** True if the resource's provider selects its cluster differently from that of the first front-end. */
  readonly hasOtherKubeconfig?: boolean;
  /** The resource's URN. Undefined only in test fixtures. */
  readonly urn?: string;
}

/** A Kubernetes provider that the program creates. */
export interface ExplicitProvider {
  readonly urn: string;
  /** Undefined if a setting is a secret of the configuration, or an output of another resource. */
  readonly settings: ProviderSettings | undefined;
}

/** What a stack's program declares, according to an offline evaluation or a preview. */
export interface DesiredState {
  /** Settings of the Kubernetes provider, as far as they are known without Pulumi. */
  readonly provider: ProviderSettings;
  /** The explicit provider of the first front-end. Undefined if it uses the default provider. */
  readonly explicitProvider?: ExplicitProvider | undefined;
  readonly resources: readonly DesiredResource[];
  readonly images: readonly ImageBuild[];
  /** Front-end inputs by name. Secret values are replaced with the string "secret". */
  readonly frontEnds?: Readonly<Record<string, FrontEndInputs>>;
  /** Sunstone URLs by front-end name. An address that the cluster assigns is a placeholder. */
  readonly sunstones?: Readonly<Record<string, string>>;
  /** True if the stack imports ESC environments. */
  readonly hasEnvironment?: boolean;
  /** All resources that the program registered, in order. */
  readonly registrations?: readonly Registration[];
}

/** Values that an offline evaluation can't compute, but that Pulumi or the cluster has. */
export type DeployedValues = Pick<EvaluationOptions, "decrypted" | "deployed" | "services">;

/** Evaluates the stack's program offline, without side effects. */
export async function evaluateDesiredState(
  options: StackOptions,
  values?: DeployedValues,
): Promise<DesiredState> {
  const { stack, cwd, program, quiet = false } = options;
  return toDesiredState(await evaluateProgram({ cwd, stack, program, quiet, ...values }));
}

/** Extracts the Kubernetes objects and front-ends from an evaluation. */
export function toDesiredState(evaluation: Evaluation): DesiredState {
  const { files, images } = evaluation;
  const objects = new Map(files.map(({ urn, manifest }) => [urn, manifest.shown]));
  const resources = evaluation.resources
    .filter(({ type }) => type.startsWith("kubernetes:"))
    .sort((a, b) => (a.urn < b.urn ? -1 : 1));
  const frontEnds = evaluation.resources.filter(({ type }) => type === componentType);
  const inputsByUrn = new Map(evaluation.resources.map(({ urn, inputs }) => [urn, inputs]));
  const getCluster = (provider = ""): string => {
    const inputs = inputsByUrn.get(getProviderUrn({ provider })) ?? evaluation.defaultProvider;
    return JSON.stringify(["kubeconfig", "context", "cluster"].map((name) => inputs[name]));
  };
  const cluster = getCluster(
    evaluation.resources.find(({ inputs }) => isFrontEnd(inputs))?.provider,
  );
  return {
    provider: getDefaultProviderSettings(evaluation),
    explicitProvider: findExplicitProvider(evaluation.resources),
    resources: resources.map(({ type, name, urn, existing, lifecycle, provider }) => {
      const object = objects.get(urn);
      const isUnnamed = object !== undefined && isAutoName(getName(object) ?? "", name);
      const ignored = lifecycle?.ignoreChanges ?? [];
      const hasOtherKubeconfig = getCluster(provider) !== cluster;
      return { type, name, existing, object, isUnnamed, ignored, hasOtherKubeconfig, urn };
    }),
    images,
    frontEnds: Object.fromEntries(
      frontEnds.map(({ name, inputs }) => [name, toFrontEndInputs(maskSecrets(inputs, "secret"))]),
    ),
    hasEnvironment: evaluation.hasEnvironment,
    registrations: evaluation.resources,
    sunstones: Object.fromEntries(
      frontEnds.flatMap(({ name, outputs }) => {
        const address = getPlainString(getRecordedOutputs({ outputs }).endpoints?.fireedge);
        return address === undefined ? [] : [[name, address]];
      }),
    ),
  };
}

function findExplicitProvider(resources: readonly Registration[]): ExplicitProvider | undefined {
  const statefulSet = resources.find(({ inputs }) => isFrontEnd(inputs));
  const provider = statefulSet && resources.find(({ urn }) => urn === getProviderUrn(statefulSet));
  if (provider === undefined) return undefined;
  const inputs = mapObject(provider.inputs, revealSecrets);
  const settings = collectProviderSettings((name) => inputs[name]);
  return { urn: provider.urn, settings: hasPlaceholder(settings) ? undefined : settings };
}

export function listDesiredObjects<Kind extends keyof Kinds>(
  stack: Pick<DesiredState, "resources">,
  kind: Kind,
): Kinds[Kind][];
export function listDesiredObjects(
  stack: Pick<DesiredState, "resources">,
  kind: string,
): JsonObject[];
export function listDesiredObjects(
  { resources }: Pick<DesiredState, "resources">,
  kind: string,
): JsonObject[] {
  return resources.flatMap(({ object }) => (object && getKind(object) === kind ? [object] : []));
}

export function listFrontEndStatefulSets(stack: DesiredState): StatefulSet[] {
  return listDesiredObjects(stack, "StatefulSet").filter(isFrontEnd);
}

/** Returns the default provider's settings. Settings that only Pulumi can resolve are reported as encrypted. */
export function getDefaultProviderSettings({
  defaultProvider,
  hasEnvironment,
}: Pick<Evaluation, "defaultProvider" | "hasEnvironment">): ProviderSettings {
  if (hasEnvironment || hasPlaceholder(defaultProvider)) return { isEncrypted: true };
  const settings = mapObject(defaultProvider, revealSecrets);
  return collectProviderSettings((name) => settings[name]);
}

/** Returns true if `name` is the resource name plus the random suffix of Pulumi's auto-naming. */
export function isAutoName(name: string, resource: string): boolean {
  return name.startsWith(`${resource}-`) && /^[0-9a-f]{8}$/.test(name.slice(resource.length + 1));
}
