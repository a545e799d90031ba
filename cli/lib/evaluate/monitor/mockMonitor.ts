import { componentType } from "../../../../components/util";
import { getKind, getName, getNamespace } from "../../kubernetes/objects";
import { getErrorMessage } from "../../util/errors";
import {
  getString,
  type Json,
  type JsonObject,
  mapObject,
  replaceDeep,
  sortKeysDeep,
} from "../../util/json";
import { loadAll } from "../../yaml/jsYaml";
import type { Project } from "../../yaml/project";
import { renderManifest, type Manifest } from "../manifest";
import { originUrnPrefix, stackReferenceType } from "../resources/origins";
import {
  addLiveAddresses,
  buildMockResponse,
  hasMockOutputs,
  type Placeholder,
} from "../resources/outputs";
import {
  buildResourceUrn,
  getProviderUrn,
  getResourceClass,
  type Registration,
  type ResourceLookup,
  type ResourceRequest,
  type ResourceResult,
  unknownValue,
  unwrapOutputValues,
} from "../resources/registration";
import { computeIdentityHash } from "../resources/replacement";
import {
  collectSecretStrings,
  createPlaceholder,
  findNonStringSecrets,
  placeholderPrefix,
} from "../resources/secrets";
import { Notes, offlineFunctions } from "./offlineFunctions";

/** The stack under evaluation, as seen by the program, the monitor and plugins. */
export interface EvaluationContext {
  readonly project: Pick<Project, "name">;
  readonly stack: string;
  /** Working directory of the program. */
  readonly cwd: string;
  /** The stack configuration by namespaced key, including settings of the default providers. */
  readonly config: Readonly<Record<string, string>>;
  readonly secretKeys: readonly string[];
  /** Include plaintext secrets from the configuration in the manifests. */
  readonly withSecrets: boolean;
  /** HMAC key that makes generated names and values comparable between two evaluations. Default: not comparable. */
  readonly key?: string | undefined;
  /** Live Services by "NAMESPACE/NAME". The program receives their addresses instead of placeholders. */
  readonly services?: Readonly<Record<string, JsonObject>> | undefined;
  /** Resource names of the Services whose load balancer gets another placeholder than usual. */
  readonly movedServices?: readonly string[] | undefined;
  /** The prefix of the program's absolute paths, if it runs in a copy of the project. */
  readonly copyRoot?: string;
}

/** The resources, outputs, warnings and errors recorded from a program. */
export class ProgramRecord {
  readonly registrations = new Map<string, Registration>();
  readonly manifests = new Map<string, Manifest>();
  readonly placeholders: Placeholder[] = [];
  /** The arguments with which the program reads each source outside the stack, by the source's description. */
  readonly externalSources = new Map<string, Set<string>>();
  readonly notes = new Notes();
  readonly secrets = new Set<string>();
  /** What the evaluation can't do. */
  readonly warnings: string[] = [];
  /** The warnings that the program and its components log. */
  readonly loggedWarnings: string[] = [];
  /** Error messages, root cause first. */
  readonly errors: string[] = [];
  stackOutputs: JsonObject = {};
}

/**
 * Replaces the engine's resource monitor. Records each registered resource and responds as a deployment would, with
 * placeholders for values that only a provider knows.
 */
export class MockMonitor extends ProgramRecord {
  constructor(readonly context: EvaluationContext) {
    super();
  }

  /** Records the outputs of a component or of the stack. */
  registerOutputs(urn: string, received: JsonObject): void {
    const outputs = this.restorePaths(unwrapOutputValues(received));
    this.recordSecrets(outputs);
    const owner = this.registrations.get(urn);
    if (owner?.type !== "pulumi:pulumi:Stack") {
      if (owner !== undefined) this.registrations.set(urn, { ...owner, outputs });
      return;
    }
    this.stackOutputs = mapObject(outputs, (value, name) =>
      this.replaceUnknowns(value, createPlaceholder("output", name), `a value of output ${name}`),
    );
  }

  /** Registers a remote component of another package, without its children. */
  registerRemoteComponent(request: ResourceRequest): ResourceResult {
    this.warnings.push(
      `${getResourceClass(request.type)} ${request.name} is constructed by another plugin, so its child resources aren't shown.`,
    );
    return { ...this.register(request), state: {} };
  }

  /** Calls a function. Returns undefined if the result is unknown. */
  async invoke(token: string, inputs: JsonObject): Promise<JsonObject | undefined> {
    if (token === offlineFunctions.note) {
      const notes: Record<string, Set<string>> = Object.fromEntries(Object.entries(this.notes));
      notes[getString(inputs, "kind") ?? ""]?.add(getString(inputs, "text") ?? "");
      return {};
    }
    if (token === offlineFunctions.decodeYaml) {
      return { result: loadAll(getString(inputs, "text") ?? "") as Json };
    }
    if (token === offlineFunctions.getPublicKey) {
      return this.recordFailure(invokeGetPublicKey(inputs));
    }
    if (token === offlineFunctions.getResource) {
      const urn = getString(inputs, "urn") ?? "";
      return { urn, id: "", state: this.registrations.get(urn)?.state ?? {} };
    }
    this.warnings.push(
      `The program calls ${token}, which requires a provider, so the result is unknown.`,
    );
    this.recordSource(`function ${token}`, this.restorePaths(inputs));
    return undefined;
  }

  private recordSource(name: string, args: Json): void {
    const known = this.externalSources.get(name) ?? new Set();
    this.externalSources.set(name, known.add(JSON.stringify(sortKeysDeep(args))));
  }

  /**
   * Handles a read of an existing resource (`get`). Only the name is known, unless the program also declares the
   * object.
   */
  read(lookup: ResourceLookup, id: string): ResourceResult {
    const [name = "", namespace = "default"] = id.split("/").reverse();
    const isKubernetes = lookup.type.startsWith("kubernetes:");
    const known: JsonObject = isKubernetes
      ? (this.findDeclaredState(lookup.type, name, namespace) ?? { metadata: { name, namespace } })
      : {};
    const urn = this.buildUrn(lookup);
    if (lookup.type === stackReferenceType) this.recordSource(`stack ${id}`, id);
    else if (!urn.includes(componentType)) {
      this.recordSource(`existing ${getResourceClass(lookup.type)} ${lookup.name}`, id);
    }
    const state = { ...lookup.inputs, ...known };
    const rest = { provider: "", custom: true, sources: {}, secretOutputs: [], aliases: [] };
    this.registrations.set(urn, { ...lookup, ...rest, urn, existing: true, inputs: {}, state });
    return { urn, id, state };
  }

  /** Returns the state of an object that the program itself declares. A ConfigMap without data gets an empty `data`. */
  private findDeclaredState(type: string, name: string, namespace: string): JsonObject | undefined {
    const declared = [...this.registrations.values()].find((resource) => {
      const isNamed =
        getName(resource.state) === name && getNamespace(resource.state) === namespace;
      return resource.type === type && !resource.existing && isNamed;
    });
    return (
      declared && (type.endsWith(":ConfigMap") ? { data: {}, ...declared.state } : declared.state)
    );
  }

  register(received: ResourceRequest): ResourceResult {
    const unwrapped = {
      ...received,
      inputs: this.restorePaths(unwrapOutputValues(received.inputs)),
    };
    this.recordSecrets(unwrapped.inputs);
    const urn = this.buildUrn(unwrapped);
    const hasComparedInputs = unwrapped.custom || unwrapped.type === componentType;
    const inputs = hasComparedInputs ? this.resolveInputs(unwrapped) : unwrapped.inputs;
    const request = { ...unwrapped, inputs, urn, existing: false, state: inputs };
    const resource = { ...request, changesInPlace: this.changesInPlace(request) };
    this.registrations.set(urn, resource);
    if (!unwrapped.custom) return { urn, id: undefined, state: inputs };
    const { key } = this.context;
    const identity = key === undefined ? undefined : computeIdentityHash(resource, key);
    const manifest = this.render(resource, identity);
    const isMoved = this.context.movedServices?.includes(request.name);
    const response = buildMockResponse(request, manifest, identity, isMoved);
    const { id, state: mocked, placeholders } = response;
    const state = addLiveAddresses(mocked, this.context.services?.[id]);
    this.registrations.set(urn, { ...resource, state });
    this.placeholders.push(...placeholders);
    return { urn, id, state };
  }

  private render(request: Registration, identity: string | undefined): Manifest | undefined {
    const { type, name, inputs } = request;
    if (!type.startsWith("kubernetes:")) return undefined;
    if (!getString(inputs, "apiVersion") || !getKind(inputs) || "items" in inputs) {
      this.warnings.push(
        `${type} ${name} expands to objects that only its provider knows, so they aren't written.`,
      );
      return undefined;
    }
    const { withSecrets } = this.context;
    if (!withSecrets) this.warnOfWholeSecrets(request);
    const namespace = this.getProviderSetting(request, "namespace");
    const generatedName = identity && `${name}-${identity}`;
    const manifest = renderManifest(request, withSecrets, namespace, generatedName);
    this.manifests.set(request.urn, manifest);
    return manifest;
  }

  private warnOfWholeSecrets({ type, name, inputs }: ResourceRequest): void {
    if (getKind(inputs) === "Secret") return;
    for (const path of findNonStringSecrets(inputs)) {
      this.warnings.push(
        `${getResourceClass(type)} ${name}: ${path} is secret as a whole, so it is replaced by placeholders and the object can't be applied.`,
      );
    }
  }

  /** Returns true if the provider is configured to update this ConfigMap or Secret in place instead of replacing it. */
  private changesInPlace(request: ResourceRequest): boolean {
    const kind = getKind(request.inputs);
    if (!/^(ConfigMap|Secret)$/.test(kind) || request.inputs["immutable"] === true) return false;
    return this.getProviderSetting(request, `enable${kind}Mutable`) === "true";
  }

  /** Returns a setting of the resource's Kubernetes provider. */
  private getProviderSetting(request: ResourceRequest, name: string): string | undefined {
    const provider = this.registrations.get(getProviderUrn(request));
    return provider === undefined
      ? this.context.config[`kubernetes:${name}`]
      : getString(provider.inputs, name);
  }

  /** Replaces unknown inputs with placeholders named after the resources that they depend on. */
  private resolveInputs({ inputs, sources }: ResourceRequest): JsonObject {
    // Return inputs without unknown values as they are, because copying every input would be slow.
    if (!JSON.stringify(inputs).includes(unknownValue)) return inputs;
    return mapObject(inputs, (value, key) => {
      const { text, meaning } = this.createPlaceholderFor(sources[key] ?? [], key);
      return this.replaceUnknowns(value, text, meaning);
    });
  }

  /** Returns the placeholder of an unknown input, given the URNs of the resources that the input depends on. */
  createPlaceholderFor(urns: readonly string[], input: string): Placeholder {
    const labels = urns.flatMap((urn) =>
      urn.startsWith(originUrnPrefix) ? urn.slice(originUrnPrefix.length) : [],
    );
    const unresolved = urns
      .flatMap((urn) => this.registrations.get(urn) ?? [])
      .filter((owner) => owner.custom && !hasMockOutputs(owner));
    const names = unresolved
      .map(({ name }) => name)
      .sort()
      .concat(labels.sort());
    const owners = unresolved.map(({ type, name }) => `${getResourceClass(type)} ${name}`).sort();
    return {
      text: createPlaceholder(...(names.length > 0 ? names : [input])),
      meaning: `a value of ${owners.join(" or ") || input}`,
    };
  }

  private replaceUnknowns(value: Json, text: string, meaning: string): Json {
    return replaceDeep(value, (part) => {
      if (part !== unknownValue) return undefined;
      this.placeholders.push({ text, meaning });
      return text;
    });
  }

  buildUrn(request: Pick<ResourceRequest, "type" | "name" | "parent">): string {
    return buildResourceUrn(request, this.context.stack, this.context.project.name);
  }

  /** Records the error if a promise rejects, because the error that the program reports may omit the cause. */
  async recordFailure<T>(done: Promise<T>): Promise<T> {
    try {
      return await done;
    } catch (error) {
      this.errors.unshift(getErrorMessage(error));
      throw error;
    }
  }

  /** Replaces the paths of a project's copy, which differ in each evaluation, with those of the project. */
  private restorePaths(values: JsonObject): JsonObject {
    const { copyRoot } = this.context;
    if (copyRoot === undefined) return values;
    const restore = (part: Json) =>
      typeof part === "string" ? part.replaceAll(copyRoot, "") : undefined;
    return mapObject(values, (value) => replaceDeep(value, restore));
  }

  private recordSecrets(value: JsonObject): void {
    for (const text of collectSecretStrings(value)) this.secrets.add(text);
  }
}

/**
 * Implements the TLS provider's `getPublicKey` function offline. Returns a placeholder if the private key is itself a
 * placeholder.
 */
export async function invokeGetPublicKey(inputs: JsonObject): Promise<JsonObject> {
  const key = getString(inputs, "privateKeyOpenssh") ?? getString(inputs, "privateKeyPem") ?? "";
  const keyPlaceholder = key.split("\n").find((line) => line.startsWith(placeholderPrefix));
  if (keyPlaceholder !== undefined) {
    return {
      publicKeyOpenssh: createPlaceholder(
        "public-key-of",
        keyPlaceholder.slice(placeholderPrefix.length),
      ),
    };
  }
  // Imported lazily: sshpk takes a tenth of the start-up time, and only user-supplied keys need it.
  const { default: sshpk } = await import("sshpk");
  const parsed = sshpk.parsePrivateKey(key, "auto").toPublic();
  parsed.comment = "";
  return { publicKeyOpenssh: `${parsed.toString("ssh").trim()}\n` };
}
