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

/** The stack that is rehearsed, as its program, the monitor and plugins know it. */
export interface Site {
  readonly project: Pick<Project, "name">;
  readonly stack: string;
  /** Working directory of the program. */
  readonly folder: string;
  /** The stack's configuration, by keys with namespaces. It includes settings of the default providers. */
  readonly config: Readonly<Record<string, string>>;
  readonly secretKeys: readonly string[];
  /** Write the secrets that the configuration holds in the clear. */
  readonly withSecrets: boolean;
  /** Key by which generated names and values are compared with those of another rehearsal. Default: they aren't. */
  readonly key?: string | undefined;
}

/** Declarations of a program, with warnings and errors. */
export class Findings {
  readonly registrations = new Map<string, Registration>();
  readonly manifests = new Map<string, Manifest>();
  readonly placeholders: Placeholder[] = [];
  readonly secrets = new Set<string>();
  readonly warnings: string[] = [];
  /** Errors, the first cause first. */
  readonly errors: string[] = [];
  stackOutputs: JsonObject = {};
}

/**
 * Takes the place of the engine. A program's SDK tells it of each resource; it keeps that as a finding, and answers as a
 * deployment would, with placeholders for what only a provider knows.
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

  /** Registers a component that only a plugin could construct. */
  registerAlone(request: Request): Deployed {
    this.warnings.push(
      `${className(request.type)} ${request.name} is constructed by a plugin of its own: what belongs to it isn't shown.`,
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
      `The program calls ${token}: only a provider knows the answer, so it is empty here.`,
    );
    return {};
  }

  /** Answers for an existing object that the program reads. Only its name is known. */
  read(asked: Lookup, id: string): Deployed {
    const [name = "", namespace = "default"] = id.split("/").reverse();
    const isKubernetes = asked.type.startsWith("kubernetes:");
    const known: JsonObject = isKubernetes
      ? (this.declared(asked.type, name, namespace) ?? { metadata: { name, namespace } })
      : {};
    const urn = this.urn(asked);
    const state = { ...asked.inputs, ...known };
    const rest = { provider: "", custom: true, sources: {}, secretOutputs: [], aliases: [] };
    this.registrations.set(urn, { ...asked, ...rest, urn, existing: true, inputs: {}, state });
    return { urn, id, state };
  }

  /** The program's own object of a name, as it is declared; a ConfigMap without data has none yet. */
  private declared(type: string, name: string, namespace: string): JsonObject | undefined {
    const own = [...this.registrations.values()].find((one) => {
      const metadata = objectAt(one.state, "metadata");
      const isNamed = metadata["name"] === name && metadata["namespace"] === namespace;
      return one.type === type && !one.existing && isNamed;
    });
    return own && (type.endsWith(":ConfigMap") ? { data: {}, ...own.state } : own.state);
  }

  register(asked: Request): Deployed {
    const given = { ...asked, inputs: withoutOutputValues(asked.inputs) };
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
        `${type} ${name} stands for objects that only its provider knows: they are not written.`,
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
        `${className(type)} ${name}: ${path} is secret as a whole, so placeholders stand for all of it and the object can't be applied.`,
      );
    }
  }

  /** True if the provider changes the content in place instead of replacing the object, as its settings may say. */
  private changesInPlace(request: Request): boolean {
    const kind = kindOf(request.inputs);
    if (!/^(ConfigMap|Secret)$/.test(kind) || request.inputs["immutable"] === true) return false;
    return this.kubernetesSetting(request, `enable${kind}Mutable`) === "true";
  }

  /** A setting of the resource's Kubernetes provider. */
  private kubernetesSetting(request: Request, name: string): string | undefined {
    const own = this.registrations.get(providerUrn(request));
    return own === undefined ? this.site.config[`kubernetes:${name}`] : textAt(own.inputs, name);
  }

  /** The inputs with placeholders for the outputs of unknown providers. */
  private knownInputs({ inputs, sources }: Request): JsonObject {
    // Most inputs have none, and copying them would take more time than everything else.
    if (!JSON.stringify(inputs).includes(unknownValue)) return inputs;
    return mapObject(inputs, (value, key) => {
      const owners = (sources[key] ?? []).map((urn) => this.registrations.get(urn));
      const made = owners.filter((owner) => owner?.custom === true && !isAnswered(owner));
      const names = made.map((owner) => owner?.name ?? "").sort();
      const meaning = made.map((owner) => `${className(owner?.type ?? "")} ${owner?.name ?? ""}`);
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

  /** Keeps the reason of a failure, which the program's own error may not contain. */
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
