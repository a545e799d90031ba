import { AsyncResource } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import { containsUnknowns, getDeploymentId, isEngineAttached } from "../pulumiInternals";
import { getValue, isOutput } from "../util";

/** The arguments of a resource hook. Secrets are unwrapped here, so they must not appear in messages. */
export type HookInputs = Pick<pulumi.ResourceHookArgs, "oldInputs" | "newInputs" | "oldOutputs"> &
  Partial<Pick<pulumi.ResourceHookArgs, "name" | "urn">>;

/** Throws to reject a change. Pulumi runs it in the preview and again in the update. */
export type Guard = (inputs: HookInputs) => unknown;

/** Returns a hook that runs a guard before a resource is updated in place. */
export function beforeUpdate(name: string, guard: Guard): pulumi.ResourceHookBinding {
  return onlyWithEngine(() => ({ beforeUpdate: [createHook(name, guard)] }));
}

/** Returns a hook that runs a guard before a resource is created or replaced. */
export function beforeCreate(name: string, guard: Guard): pulumi.ResourceHookBinding {
  return onlyWithEngine(() => ({ beforeCreate: [createHook(name, guard)] }));
}

/** Returns a hook that runs a guard before a resource is created, replaced or updated. */
export function beforeChange(name: string, guard: Guard): pulumi.ResourceHookBinding {
  return onlyWithEngine(() => {
    const hook = createHook(name, guard);
    return { beforeCreate: [hook], beforeUpdate: [hook] };
  });
}

/** Combines hook bindings. Hooks of one kind run in the order of the bindings. */
export function mergeHooks(
  ...bindings: readonly (pulumi.ResourceHookBinding | undefined)[]
): pulumi.ResourceHookBinding {
  const merged = new Map<string, unknown[]>();
  for (const [kind, hooks] of bindings.flatMap((binding) => Object.entries(binding ?? {}))) {
    merged.set(kind, (merged.get(kind) ?? []).concat(hooks ?? []));
  }
  return Object.fromEntries(merged);
}

/** How often each hook name is in use, by deployment. One process runs several with the Automation API. */
const hookCounts = new Map<string, number>();

/**
 * Returns a name that no other hook of this deployment has, as the engine requires. Components under different parents
 * may have the same name, and a parent's URN isn't known in time to qualify it.
 */
export function reserveHookName(name: string): string {
  const key = `${getDeploymentId()} ${name}`;
  const count = (hookCounts.get(key) ?? 0) + 1;
  hookCounts.set(key, count);
  return count === 1 ? name : `${name}-${count}`;
}

function createHook(name: string, guard: Guard): pulumi.ResourceHook {
  const hook = async (args: HookInputs): Promise<void> => {
    const { name: resource, urn, oldInputs, newInputs, oldOutputs } = args;
    await guard({
      name: resource,
      urn,
      oldInputs: await unwrapProperties(oldInputs),
      newInputs: await unwrapProperties(newInputs),
      oldOutputs: await unwrapProperties(oldOutputs),
    });
  };
  // Bind the hook to the current async context, because in a plugin `pulumi.log` and `isDryRun` depend on it.
  return new pulumi.ResourceHook(reserveHookName(name), AsyncResource.bind(hook), {
    onDryRun: true,
  });
}

/**
 * Returns an error hook that lets `report` explain why the cluster or a provider rejected a resource. It never retries.
 */
export function onFailure(
  name: string,
  report: (failure: pulumi.ErrorHookArgs) => void,
): pulumi.ResourceHookBinding {
  const hook = (failure: pulumi.ErrorHookArgs): boolean => {
    report(failure);
    return false;
  };
  return onlyWithEngine(() => ({
    onError: [new pulumi.ErrorHook(reserveHookName(name), AsyncResource.bind(hook))],
  }));
}

// Returns the hooks only in a real deployment, because the mocks of older SDKs fail on them in users' unit tests.
function onlyWithEngine(binding: () => pulumi.ResourceHookBinding): pulumi.ResourceHookBinding {
  return isEngineAttached() ? binding() : {};
}

/**
 * Unwraps the properties that a hook receives, so that they can be compared. The SDK wraps each property that contains
 * a secret in an Output. A property that isn't fully known yet remains an Output.
 */
export async function unwrapProperties(
  properties: object | undefined,
): Promise<Record<string, unknown>> {
  const entries = Object.entries(properties ?? {}).map(
    async ([key, value]: [string, unknown]) => [key, await unwrapOutput(value)] as const,
  );
  return Object.fromEntries(await Promise.all(entries));
}

async function unwrapOutput(value: unknown): Promise<unknown> {
  if (!isOutput(value)) return value;
  let found: unknown = value;
  value.apply((known: unknown) => {
    found = known;
  });
  // The values are already in memory, so an Output that hasn't resolved after one tick never will in this run.
  await new Promise((resolve) => setImmediate(resolve));
  return found;
}

/** Returns whether two objects have the same value at a path, or undefined if either value isn't known yet. */
export function isSameAt(
  path: readonly string[],
  before: unknown,
  after: unknown,
): boolean | undefined {
  const [oldValue, newValue] = [getValue(before, ...path), getValue(after, ...path)];
  if ([oldValue, newValue].some((value) => isOutput(value))) return undefined;
  if (containsUnknowns(oldValue) || containsUnknowns(newValue)) return undefined;
  return JSON.stringify(oldValue) === JSON.stringify(newValue);
}
