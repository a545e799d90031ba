import * as pulumi from "@pulumi/pulumi";
import { applyWithUnknowns, containsUnknowns, isUnknown } from "../pulumiInternals";
import { isObject, type JsonObject } from "../util";
import { isDeferred } from "./inputs";
import { getOfflineContext, isPlaceholder } from "./placeholders";
import type { Problems } from "./problems";
import { getArgsSpec, type ObjectSpec, resolveTypeRef, type TypeSpec } from "./schema";

/**
 * Prepares the inputs for an offline evaluation. An unknown string would make every file and list that contains it
 * unknown, and so hide their other changes. It is therefore replaced by its deployed value, or else by its placeholder.
 * In a preview or an update, the inputs are returned unchanged.
 */
export function replaceUnknownInputs<T extends object>(
  problems: Problems,
  name: string,
  args: T,
): T {
  const context = getOfflineContext();
  if (context === undefined) return args;
  const replacer = new UnknownReplacer(context.deployed?.[name] ?? {});
  const replaced = { ...args, ...replacer.replaceProperties(args, [], getArgsSpec()) };
  for (const path of replacer.assumed) {
    problems.markUnknown(path);
    void pulumi.log.warn(
      `${path}: the value is unknown offline, and determines what is deployed. The result may differ from the deployment.`,
    );
  }
  return replaced;
}

/** Values for unknown inputs whose default can't be assumed, because other inputs may need an external address. */
const assumptions = new Map<string, unknown>([
  ["expose", { type: "LoadBalancer" }],
  ["expose.type", "LoadBalancer"],
]);

/** Names of the inputs that the component parses as URLs. */
const parsedUrls = /^(url|publicUrl|endpoint|master|redfish)$/;

function toUrl(text: string): string {
  if (text.includes("://") && URL.canParse(text)) return text;
  return `https://${text.replace(/[^\w.-]+/g, "-")}`;
}

class UnknownReplacer {
  /** Paths of the unknown inputs that accept neither a placeholder nor an Output. */
  readonly assumed: string[] = [];

  constructor(private readonly deployed: JsonObject) {}

  /** Returns undefined if a required property is omitted. `values` is the type of a map's values. */
  replaceProperties(
    object: object,
    path: readonly string[],
    { properties = {}, required = [] }: ObjectSpec,
    values?: TypeSpec,
  ): object | undefined {
    const replaced = new Map<string, unknown>(Object.entries(object));
    for (const [key, value] of replaced) {
      const type = Object.hasOwn(properties, key) ? properties[key] : values;
      if (type === undefined || value === undefined) continue;
      replaced.set(key, this.replace(value, [...path, key], type));
      if (replaced.get(key) === undefined && required.includes(key)) return undefined;
    }
    return Object.fromEntries(replaced);
  }

  private replace(value: unknown, path: readonly string[], type: TypeSpec): unknown {
    if (isDeferred(value)) {
      return applyWithUnknowns(value, (resolved) =>
        containsUnknowns(resolved) || isPlaceholder(resolved)
          ? (this.replace(resolved, path, { ...type, plain: false }) ?? resolved)
          : resolved,
      );
    }
    if (isUnknown(value) || isPlaceholder(value)) return this.replaceUnknown(value, path, type);
    if (Array.isArray(value)) {
      return value.map((item, i) => this.replace(item, [...path, String(i)], type.items ?? {}));
    }
    if (!isObject(value)) return value;
    const spec = resolveTypeRef(type.$ref ?? "") ?? {};
    return this.replaceProperties(value, path, spec, type.additionalProperties);
  }

  private replaceUnknown(value: unknown, path: readonly string[], type: TypeSpec): unknown {
    const deployed = this.deployed[JSON.stringify(path)];
    if (deployed !== undefined) return deployed;
    const text = String(value);
    if (type.type === "string" && isPlaceholder(text)) {
      return parsedUrls.test(path.at(-1) ?? "") ? toUrl(text) : text;
    }
    if (type.plain !== true && isUnknown(value)) return pulumi.output(value);
    this.assumed.push(path.join("."));
    return assumptions.get(path.join("."));
  }
}
