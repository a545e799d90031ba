import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import { compileFunction } from "node:vm";
import * as pulumi from "@pulumi/pulumi";
import { transformSync } from "esbuild";
import { load } from "js-yaml";
import {
  getObject,
  getObjects,
  getString,
  type JsonObject,
  tryParseJson,
} from "../../../cli/lib/util/json";
import { componentType, packageName } from "../../../components/util";
import { OpenNebula, type OpenNebulaArgs } from "../../../index";
import { type RecordedResource, runWithMocks } from "../mocks";
import { resolveOutput } from "../pulumi/sdkInternals";
import { minimal } from "../scenarios";
import { toSet } from "./differences";
import { listFiles, readManual, type Release } from "./release";

/** A user's program as CommonJS. */
export interface Program {
  readonly title: string;
  readonly source: string;
}

/** Returns a release's examples that need no other provider or secret, and a program for each stack file and each literal input that it shows. */
export function listPrograms(release: Release): Program[] {
  const { directory } = release;
  const examples = listFiles(join(directory, "examples"), /^[^/]+\/index\.ts$/)
    .map((file) => ({ title: relative(directory, file), text: readFileSync(file, "utf8") }))
    .filter(({ text }) => !/"@pulumi\/(?!pulumi|kubernetes)|\bConfig\(/.test(text))
    .map(({ title, text }) => ({
      title,
      source: transformSync(text, { loader: "ts", format: "cjs" }).code,
    }));
  const stacks = ["cloud", "hypervisors"].map((name) =>
    readStackInputs(readFileSync(join(directory, `Pulumi.${name}.yaml`), "utf8")),
  );
  const fragments = [...readManual(release).matchAll(/```ts\n( *\w+:[^]*?)```/g)]
    .map(([, fragment = ""]) => fragment)
    .filter((fragment) => !/\bconfig\.|\w\(|directory:/.test(fragment))
    .map((fragment) => `...${JSON.stringify(readmeInputs)},\n${fragment}`);
  return [...examples, ...[...stacks, ...fragments].map(toProgram)];
}

/** The inputs of the README's program, to which the manual adds its own. */
const readmeInputs = {
  expose: { type: "LoadBalancer" },
  hostname: "one.example.net",
  monitorAddress: "192.0.2.50",
  tproxy: { enabled: true },
  hypervisors: [{ name: "kvm1.example.net" }],
};

function readStackInputs(stack: string): string {
  const text = stack.replaceAll(`${packageName}:`, "");
  const { name: _name, protect: _protect, ...args } = getObject(load(text) as JsonObject, "config");
  return `...${JSON.stringify(args)}`;
}

function toProgram(inputs: string): Program {
  return {
    title: /^ *(\w+):/m.exec(inputs)?.[1] ?? "a stack file",
    source: `module.exports = new (require("${packageName}").OpenNebula)("one", {...${JSON.stringify(minimal)}, ${inputs}});`,
  };
}

/** Today's component with the changelog's opt-outs, which keep a program as it was. */
class OptedOutFrontEnd extends OpenNebula {
  constructor(name: string, args: OpenNebulaArgs, opts?: pulumi.ComponentResourceOptions) {
    const { tls = { enabled: false }, backup = { enabled: false } } = args;
    super(name, { ...args, tls, backup: { include: [], ...backup } }, opts);
  }
}

/** Deploys a program against the mocks. Throws if it fails. */
async function deployProgram(release: Release, { source }: Program, isUpgraded: boolean) {
  const exports = isUpgraded
    ? { ...release.exports, OpenNebula: OptedOutFrontEnd }
    : release.exports;
  const module = { exports: {} };
  const importModule = (name: string): unknown =>
    name === packageName || name.startsWith("..") ? exports : createRequire(__filename)(name);
  const { resources, errors } = await runWithMocks((): unknown =>
    compileFunction(source, ["module", "require"]).call(undefined, module, importModule),
  );
  if (errors.length > 0) throw new Error(errors.join("\n"));
  return { resources, exported: module.exports };
}

/** Returns a program's outputs, and what the daemons and their clients get. */
export async function observeProgram(
  release: Release,
  program: Program,
  isUpgraded: boolean,
): Promise<object> {
  const { resources, exported } = await deployProgram(release, program, isUpgraded);
  const outputs = Object.entries(exported).filter(([, value]) => pulumi.Output.isInstance(value));
  const objects = resources
    .filter(({ type, name }) => type.startsWith("kubernetes:") && !name.endsWith("-settings"))
    .map(({ type, name, revealedInputs }) => {
      const key = `${type.replace(/.*:/, "")} ${name}`;
      return [key, observeObject(revealedInputs)] as const;
    });
  return {
    outputs: await resolveOutput(Object.fromEntries(outputs)),
    settings: Object.fromEntries(resources.flatMap(listSettings)),
    ...Object.fromEntries(objects),
  };
}

/** Lists the values that onecfg gets, whether from the ConfigMap or the Secret. */
function listSettings({ revealedInputs }: RecordedResource): [string, unknown][] {
  const text = ["data", "stringData"].map((key) => getString(revealedInputs, key, "settings"));
  const lines = text.join("\n").matchAll(/^(\S+ \S+ (?:".*?"|\S)+) ?(.*)$/gm);
  return [...lines].map(([, key = "", json = ""]) => {
    const value = tryParseJson(json) ?? json;
    // oned.conf has no types.
    return [key, key.includes("oned.conf") && typeof value === "number" ? json : value];
  });
}

/** Changes with every field of the pod. */
const rolloutChecksum = "OPENNEBULA_ROLLOUT";

function observeObject(object: JsonObject): object {
  const spec = getObject(object, "spec");
  const workload = "jobTemplate" in spec ? getObject(spec, "jobTemplate", "spec") : spec;
  const containers = ["initContainers", "containers"].flatMap((key) =>
    getObjects(workload, "template", "spec", key),
  );
  const files = Object.entries({
    ...getObject(object, "data"),
    ...getObject(object, "stringData"),
  });
  return {
    files: Object.fromEntries(files.map(([name, text]) => [name, parseFile(name, text)])),
    env: keyByName(containers, (container) =>
      keyByName(
        getObjects(container, "env"),
        ({ name, value }) => name === rolloutChecksum || value,
      ),
    ),
    ports: keyByName(getObjects(spec, "ports"), ({ targetPort: _, ...port }) => port),
    type: spec["type"],
    schedule: spec["schedule"],
    replicas: spec["replicas"],
    claims: spec["volumeClaimTemplates"],
  };
}

function parseFile(name: string, text: unknown): unknown {
  if (typeof text !== "string") return text;
  return name.endsWith(".json") ? JSON.parse(text) : toSet(text.split("\n"));
}

function keyByName(items: readonly JsonObject[], read: (item: JsonObject) => unknown): object {
  return Object.fromEntries(items.map((item) => [getString(item, "name") ?? "", read(item)]));
}

/** Returns what a program compiles against: the exports, and each property's type and whether it is required. */
export function observeTypes({ directory }: Release): object {
  const read = (file: string) => readFileSync(join(directory, file), "utf8");
  const normalize = (key: string, value: unknown): unknown => {
    if (key === "description" && typeof value === "string") return undefined;
    if (!Array.isArray(value)) return value;
    return key === "enum"
      ? keyByName(value as JsonObject[], (item) => item["value"])
      : JSON.stringify(value);
  };
  const schema = JSON.parse(read("schema.json"), normalize) as JsonObject;
  const types = Object.entries(getObject(schema, "types")).map(
    ([name, type]) => [name, { required: "[]", ...getObject(type) }] as const,
  );
  // The component's `required` lists its outputs, which may grow.
  return {
    exports: toSet(read("index.ts").match(/\b[A-Z]\w+(?=,| \})/g) ?? []),
    component: { ...getObject(schema, "resources", componentType), required: undefined },
    types: Object.fromEntries(types),
  };
}
