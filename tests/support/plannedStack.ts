import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { dump, load } from "js-yaml";
import { evaluateSnapshot } from "../../cli/commands/diff/compare";
import type { StackSnapshot } from "../../cli/lib/plan/compare/snapshot";
import { isObject } from "../../cli/lib/util/json";
import { packageName } from "../../components/util";
import type { Storage } from "../../index";
import { kubectl, makeClasses } from "./kubectl";
import { EngineProject } from "./project";
import { typicalBase, type TypicalChange, typicalChanges } from "./typicalChanges";

/** The class of the front-end's claim, and another one, both of which the tests make: each process its own. */
export const claimClass = `grows-${process.pid}`;
export const otherClass = `other-${process.pid}`;

// The engine's front-end is built, and its hypervisors are names that nobody answers to.
const { image: _, storage: __, version: ___, ...given } = typicalBase;
const base = {
  ...given,
  storage: { size: "2Gi", storageClass: claimClass },
  enrolment: { onFailure: "warn", timeoutSeconds: 10, preflight: false },
};

/** Typical changes as the test's cluster can carry them out; another version needs packages of its own. */
export const deployableChanges: readonly Pick<TypicalChange, "title" | "args">[] = typicalChanges
  .filter(({ args }) => args.version === undefined)
  .map(({ title, args: { image, storage, ...args } }) => ({
    title,
    args: {
      ...args,
      ...(image?.pullPolicy === undefined ? {} : { image: { pullPolicy: image.pullPolicy } }),
      ...(storage === undefined ? {} : { storage: deployableStorage(storage) }),
    },
  }));

function deployableStorage({ size, storageClass }: Storage): Storage {
  const { size: formerSize, storageClass: formerClass } = typicalBase.storage ?? {};
  return {
    size: size === formerSize ? base.storage.size : "4Gi",
    storageClass: storageClass === formerClass ? claimClass : otherClass,
  };
}

/** The front-end that typical changes begin with, deployed by the real engine. */
export class PlannedStack {
  private image: unknown;

  private constructor(
    readonly name: string,
    readonly project: EngineProject,
  ) {}

  static async deploy(name: string, image?: Record<string, string>): Promise<PlannedStack> {
    const stack = await PlannedStack.prepare(name, image);
    // Until an object's first update, the provider's previews still have what is removed from its lists.
    const first = { labels: { deployed: "first" } };
    stack.configure(first);
    await stack.project.stack.up();
    stack.reset(first);
    await stack.project.stack.up();
    return stack;
  }

  /** Declares the front-end, and deploys nothing. */
  static async prepare(name: string, image?: Record<string, string>): Promise<PlannedStack> {
    const stack = new PlannedStack(name, await EngineProject.withFrontEnd(name, image));
    await makeClasses([claimClass, otherClass], { allowVolumeExpansion: true });
    stack.write((config) => {
      stack.image = config[`${packageName}:image`];
    });
    stack.configure({});
    return stack;
  }

  /** Declares these arguments beside those that are declared already. */
  configure(args: object): void {
    this.write((config) => {
      for (const [name, value] of Object.entries({ ...base, ...args })) {
        const key = `${packageName}:${name}`;
        // How the image is built is the project's own.
        config[key] = name === "image" ? merged(config[key], value) : value;
      }
    });
  }

  /** Takes back what was declared beside the base. */
  reset(args: object): void {
    this.write((config) => {
      for (const key of Object.keys(args)) Reflect.deleteProperty(config, `${packageName}:${key}`);
      config[`${packageName}:image`] = this.image;
    });
    this.configure({});
  }

  /** Calls the component otherwise from now on, with its present name as an alias; its namespace stays. */
  rename(name: string, args: object): void {
    const program = join(this.project.folder, "stack", "index.ts");
    const text = readFileSync(program, "utf8");
    const aliases = `{ aliases: [{ name: "${this.name}" }] }`;
    writeFileSync(program, text.replace("(name, args)", `(name, args, ${aliases})`));
    this.configure({ ...args, name, namespace: this.name });
  }

  /** What is declared now, as a comparison of two commits sees it. */
  side(): Promise<StackSnapshot> {
    return evaluateSnapshot(this.project.folder, "test", "key");
  }

  async end(): Promise<void> {
    await this.project.end(this.name);
    await kubectl(["delete", "storageclass", claimClass, otherClass, "--ignore-not-found"]);
  }

  // Lists and maps, which the engine's own command doesn't take whole.
  private write(change: (config: Record<string, unknown>) => void): void {
    const file = join(this.project.folder, "Pulumi.test.yaml");
    const content = load(readFileSync(file, "utf8")) as { config: Record<string, unknown> };
    change(content.config);
    writeFileSync(file, dump(content));
  }
}

function merged(one: unknown, other: unknown): unknown {
  if (!isObject(one) || !isObject(other)) return other;
  const entries = Object.entries(other).map(([key, value]) => [key, merged(one[key], value)]);
  return { ...one, ...(Object.fromEntries(entries) as object) };
}
