import { kindOf } from "../../kubernetes/objectMeta";
import { errorText } from "../../util/errors";
import {
  mapObject,
  objectAt,
  replaceIn,
  textAt,
  type Json,
  type JsonObject,
} from "../../util/json";
import { loadAll } from "../../yaml/jsYaml";
import type { Project } from "../../yaml/projectFile";
import { manifestOf, type Manifest } from "../manifests/render";
import { answerFor, isAnswered, type Placeholder } from "../resources/placeholders";
import { identityOf } from "../resources/replacementFields";
import { className, providerUrn, urnOf } from "../resources/resource";
import type { Lookup, Deployed, Registration, Request } from "../resources/resource";
import { placeholder, secretTexts, wholeSecrets } from "../resources/secrets";
import { unknownValue, withoutOutputValues } from "../resources/signatures";
import { publicKeyAnswer } from "./tlsInvoke";

/** The stack under evaluation, as seen by the program, the monitor and plugins. */
export interface Site {
  readonly project: Pick<Project, "name">;
  readonly stack: string;
  /** Working directory of the program. */
  readonly folder: string;
  /** The stack configuration by namespaced key, including settings of the default providers. */
  readonly config: Readonly<Record<string, string>>;
  readonly secretKeys: readonly string[];
  /** Include plaintext secrets from the configuration in the manifests. */
  readonly withSecrets: boolean;
  /** HMAC key that makes generated names and values comparable between two evaluations. Default: not comparable. */
  readonly key?: string | undefined;
}

/** The resources, outputs, warnings and errors recorded from a program. */
export class Findings {
  readonly registrations = new Map<string, Registration>();
  readonly manifests = new Map<string, Manifest>();
  readonly placeholders: Placeholder[] = [];
  readonly secrets = new Set<string>();
  readonly warnings: string[] = [];
  /** Error messages, root cause first. */
  readonly errors: string[] = [];
  stackOutputs: JsonObject = {};
}

/**
 * Replaces the engine's resource monitor. Records each registered resource and responds as a deployment would, with
 * placeholders for values that only a provider knows.
 */
export class Monitor extends Findings {
  constructor(readonly site: Site) {
    super();
  }

  /** Records the outputs of a component or of the stack. */
  outputs(urn: string, given: JsonObject): void {
    const outputs = withoutOutputValues(given);
    this.keepSecrets(outputs);
    const owner = this.registrations.get(urn);
    if (owner?.type !== "pulumi:pulumi:Stack") {
      if (owner !== undefined) this.registrations.set(urn, { ...owner, outputs });
      return;
    }
    this.stackOutputs = mapObject(outputs, (value, name) =>
      this.known(value, ["output", name], ""),
    );
  }

  /** Registers a remote component of another package, without its children. */
  registerAlone(request: Request): Deployed {
    this.warnings.push(
      `${className(request.type)} ${request.name} is constructed by another plugin, so its child resources aren't shown.`,
    );
    return { ...this.register(request), state: {} };
  }

  async invoke(token: string, inputs: JsonObject): Promise<JsonObject> {
    if (token === "kubernetes:yaml:decode") {
      return { result: loadAll(textAt(inputs, "text") ?? "") as Json };
    }
    if (token === "tls:index/getPublicKey:getPublicKey") {
      return this.blamed(publicKeyAnswer(inputs));
    }
    if (token === "pulumi:pulumi:getResource") {
      const urn = textAt(inputs, "urn") ?? "";
      return { urn, id: "", state: this.registrations.get(urn)?.state ?? {} };
    }
    this.warnings.push(
      `The program calls ${token}, which requires a provider, so the result is empty.`,
    );
    return {};
  }

  /**
   * Handles a read of an existing resource (`get`). Only the name is known, unless the program also declares the
   * object.
   */
  read(lookup: Lookup, id: string): Deployed {
    const [name = "", namespace = "default"] = id.split("/").reverse();
    const isKubernetes = lookup.type.startsWith("kubernetes:");
    const known: JsonObject = isKubernetes
      ? (this.declared(lookup.type, name, namespace) ?? { metadata: { name, namespace } })
      : {};
    const urn = this.urn(lookup);
    const state = { ...lookup.inputs, ...known };
    const rest = { provider: "", custom: true, sources: {}, secretOutputs: [], aliases: [] };
    this.registrations.set(urn, { ...lookup, ...rest, urn, existing: true, inputs: {}, state });
    return { urn, id, state };
  }

  /** Returns the state of an object that the program itself declares. A ConfigMap without data gets an empty `data`. */
  private declared(type: string, name: string, namespace: string): JsonObject | undefined {
    const declared = [...this.registrations.values()].find((resource) => {
      const metadata = objectAt(resource.state, "metadata");
      const isNamed = metadata["name"] === name && metadata["namespace"] === namespace;
      return resource.type === type && !resource.existing && isNamed;
    });
    return (
      declared && (type.endsWith(":ConfigMap") ? { data: {}, ...declared.state } : declared.state)
    );
  }

  register(received: Request): Deployed {
    const given = { ...received, inputs: withoutOutputValues(received.inputs) };
    this.keepSecrets(given.inputs);
    const urn = this.urn(given);
    const inputs = given.custom ? this.knownInputs(given) : given.inputs;
    const request = { ...given, inputs, urn, existing: false, state: inputs };
    const resource = { ...request, changesInPlace: this.changesInPlace(request) };
    this.registrations.set(urn, resource);
    if (!given.custom) return { urn, id: undefined, state: inputs };
    const { key } = this.site;
    const identity = key === undefined ? undefined : identityOf(resource, key);
    const manifest = this.rendered(resource, identity);
    const { id, state, placeholders } = answerFor(request, manifest, identity);
    this.registrations.set(urn, { ...resource, state });
    this.placeholders.push(...placeholders);
    return { urn, id, state };
  }

  private rendered(request: Registration, identity: string | undefined): Manifest | undefined {
    const { type, name, inputs } = request;
    if (!type.startsWith("kubernetes:")) return undefined;
    if (!textAt(inputs, "apiVersion") || !textAt(inputs, "kind") || "items" in inputs) {
      this.warnings.push(
        `${type} ${name} expands to objects that only its provider knows, so they aren't written.`,
      );
      return undefined;
    }
    const { withSecrets } = this.site;
    if (!withSecrets) this.warnOfWholeSecrets(request);
    const namespace = this.kubernetesSetting(request, "namespace");
    const generatedName = identity && `${name}-${identity}`;
    const manifest = manifestOf(request, withSecrets, namespace, generatedName);
    this.manifests.set(request.urn, manifest);
    return manifest;
  }

  private warnOfWholeSecrets({ type, name, inputs }: Request): void {
    if (kindOf(inputs) === "Secret") return;
    for (const path of wholeSecrets(inputs)) {
      this.warnings.push(
        `${className(type)} ${name}: ${path} is secret as a whole, so it is replaced by placeholders and the object can't be applied.`,
      );
    }
  }

  /** Returns true if the provider is configured to update this ConfigMap or Secret in place instead of replacing it. */
  private changesInPlace(request: Request): boolean {
    const kind = kindOf(request.inputs);
    if (!/^(ConfigMap|Secret)$/.test(kind) || request.inputs["immutable"] === true) return false;
    return this.kubernetesSetting(request, `enable${kind}Mutable`) === "true";
  }

  /** Returns a setting of the resource's Kubernetes provider. */
  private kubernetesSetting(request: Request, name: string): string | undefined {
    const provider = this.registrations.get(providerUrn(request));
    return provider === undefined
      ? this.site.config[`kubernetes:${name}`]
      : textAt(provider.inputs, name);
  }

  /** Replaces unknown inputs with placeholders named after the resources that they depend on. */
  private knownInputs({ inputs, sources }: Request): JsonObject {
    // Most inputs have no unknowns, and copying them would dominate the run time.
    if (!JSON.stringify(inputs).includes(unknownValue)) return inputs;
    return mapObject(inputs, (value, key) => {
      const owners = (sources[key] ?? []).map((urn) => this.registrations.get(urn));
      const unresolved = owners.filter((owner) => owner?.custom === true && !isAnswered(owner));
      const names = unresolved.map((owner) => owner?.name ?? "").sort();
      const meaning = unresolved.map(
        (owner) => `${className(owner?.type ?? "")} ${owner?.name ?? ""}`,
      );
      return this.known(value, names.length > 0 ? names : [key], meaning.sort().join(" or "));
    });
  }

  private known(value: Json, names: readonly string[], owners: string): Json {
    const text = placeholder(...names);
    const meaning = `a value of ${owners || names.join(" ")}`;
    return replaceIn(value, (part) => {
      if (part !== unknownValue) return undefined;
      this.placeholders.push({ text, meaning });
      return text;
    });
  }

  urn(request: Pick<Request, "type" | "name" | "parent">): string {
    return urnOf(request, this.site.stack, this.site.project.name);
  }

  /** Records the cause of a rejection, which the program's error may not include. */
  async blamed<T>(done: Promise<T>): Promise<T> {
    try {
      return await done;
    } catch (error) {
      this.errors.unshift(errorText(error));
      throw error;
    }
  }

  private keepSecrets(value: JsonObject): void {
    for (const text of secretTexts(value)) this.secrets.add(text);
  }
}
