import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { dump, load } from "js-yaml";
import { evaluateSnapshot } from "../../../cli/commands/diff/revisions";
import type { StackSnapshot } from "../../../cli/lib/plan/compare/snapshot";
import { isObject } from "../../../cli/lib/util/json";
import { packageName } from "../../../components/util";
import type { Storage } from "../../../index";
import { kubectl, createStorageClasses } from "../kubernetes/kubectl";
import { typicalBase, type TypicalChange, typicalChanges } from "../plan/typicalChanges";
import { EngineProject } from "./engineProject";

/** The StorageClass of the front-end's PVC, and a second StorageClass. Each test process creates its own pair. */
export const expandableStorageClass = `grows-${process.pid}`;
export const otherStorageClass = `other-${process.pid}`;

// The engine project builds its own image, and the hypervisor names don't resolve.
const { image: _, storage: __, version: ___, ...baseArgs } = typicalBase;
const base = {
  ...baseArgs,
  storage: { size: "2Gi", storageClass: expandableStorageClass },
  // The backup volume grows with the data volume.
  backup: { repository: { volume: { storageClass: expandableStorageClass } } },
  enrolment: { onFailure: "warn", timeoutSeconds: 10, preflight: false },
};

/** The typical changes, adapted to the test cluster. Version changes are omitted, because they need other packages. */
export const deployableChanges: readonly Pick<TypicalChange, "title" | "args">[] = [
  ...typicalChanges
    .filter(({ args }) => args.version === undefined)
    .map(({ title, args: { image, storage, ...args } }) => ({
      title,
      args: {
        ...args,
        ...(image?.pullPolicy === undefined ? {} : { image: { pullPolicy: image.pullPolicy } }),
        ...(storage === undefined ? {} : { storage: toDeployableStorage(storage) }),
      },
    })),
  // Unlike a user's front-end, the engine project's starts without TLS.
  { title: "TLS", args: { tls: { selfSigned: {} } } },
];

function toDeployableStorage({ size, storageClass }: Storage): Storage {
  const { size: baseSize, storageClass: baseClass } = typicalBase.storage ?? {};
  return {
    size: size === baseSize ? base.storage.size : "4Gi",
    storageClass: storageClass === baseClass ? expandableStorageClass : otherStorageClass,
  };
}

/** The base front-end of the typical changes, deployed by the real Pulumi engine. */
export class TypicalChangeStack {
  private initialConfig: Record<string, unknown> = {};

  private constructor(
    readonly name: string,
    readonly project: EngineProject,
  ) {}

  static async deploy(name: string): Promise<TypicalChangeStack> {
    const stack = await TypicalChangeStack.prepare(name);
    // Update every object once. Before its first update, the provider's previews still show removed list items.
    stack.configure({ labels: { deployed: "first" } });
    await stack.project.stack.up();
    stack.reset();
    await stack.project.stack.up();
    return stack;
  }

  /** Configures the stack without deploying it. */
  static async prepare(name: string, image?: Record<string, string>): Promise<TypicalChangeStack> {
    const stack = new TypicalChangeStack(name, await EngineProject.withFrontEnd(name, image));
    await createStorageClasses([expandableStorageClass, otherStorageClass], {
      allowVolumeExpansion: true,
    });
    stack.editConfig((config) => {
      stack.initialConfig = structuredClone(config);
    });
    stack.configure({});
    return stack;
  }

  /** Sets the base arguments and `args` in the stack configuration. */
  configure(args: object): void {
    this.editConfig((config) => {
      for (const [name, value] of Object.entries({ ...base, ...args })) {
        const key = `${packageName}:${name}`;
        // Keep the project's image build settings.
        config[key] = name === "image" ? deepMerge(config[key], value) : value;
      }
    });
  }

  /** Restores the project's own configuration and the base arguments. */
  reset(): void {
    this.editConfig((config) => {
      for (const key of Object.keys(config)) Reflect.deleteProperty(config, key);
      Object.assign(config, this.initialConfig);
    });
    this.configure({});
  }

  /** Renames the component, with its current name as an alias. The namespace stays the same. */
  rename(name: string, args: object): void {
    const program = join(this.project.directory, "stack", "index.ts");
    const text = readFileSync(program, "utf8");
    const options = `{ ...options, aliases: [{ name: "${this.name}" }] }`;
    const aliased = text.replace("(name, args, options)", `(name, args, ${options})`);
    if (aliased === text) {
      throw new Error(`Failed to add an alias to ${program}. Update this edit.`);
    }
    writeFileSync(program, aliased);
    this.configure({ ...args, name, namespace: this.name });
  }

  /** Evaluates the current configuration offline, as a comparison of two commits does. */
  takeSnapshot(): Promise<StackSnapshot> {
    return evaluateSnapshot(this.project.directory, "test", "key");
  }

  async remove(): Promise<void> {
    await this.project.remove(this.name);
    await kubectl([
      "delete",
      "storageclass",
      expandableStorageClass,
      otherStorageClass,
      "--ignore-not-found",
    ]);
  }

  // Edits the file directly, because `pulumi config set` doesn't accept whole lists and maps.
  private editConfig(change: (config: Record<string, unknown>) => void): void {
    const file = join(this.project.directory, "Pulumi.test.yaml");
    const content = load(readFileSync(file, "utf8")) as { config: Record<string, unknown> };
    change(content.config);
    writeFileSync(file, dump(content));
  }
}

function deepMerge(target: unknown, source: unknown): unknown {
  if (!isObject(target) || !isObject(source)) return source;
  const entries = Object.entries(source).map(([key, value]) => [
    key,
    deepMerge(target[key], value),
  ]);
  return { ...target, ...(Object.fromEntries(entries) as object) };
}
