import * as v from "valibot";
import type { ProviderSettings } from "../../../../components/kubeClient";
import { maybeString, recordOf } from "../../util/shape";
import { readProject } from "../../yaml/project";
import { omitAgentVariables } from "../cli/prefetch";
import {
  checkPulumiVersion,
  toPulumiError,
  parseJsonOutput,
  type ExecOptions,
  type PulumiCli,
  type ProcessResult,
} from "../cli/runner";
import { type ExportedState, exportedStateShape } from "./deployment";
import { readEscVariables, secretPlaceholder } from "./esc";
import { createLocalBackend, getLocalStateDir, listBackendCandidates } from "./localBackend";

// Pulumi omits the value of a secret that it wasn't asked to decrypt.
const settingShape = v.object({ value: maybeString, secret: v.optional(v.boolean()) });

/** Settings by namespaced key. The value of a list or a map is JSON text. */
export type ConfigValues = Record<string, v.InferOutput<typeof settingShape>>;

/** Parses the output of `pulumi config --json`. */
export function parseConfigValues(result: ProcessResult): ConfigValues {
  return parseJsonOutput(recordOf(settingShape), result, "config");
}

/** A stack's configuration, as an update sees it. */
export interface StackConfiguration {
  /** Configuration values, as merged by Pulumi. */
  readonly values: ConfigValues;
  /** The process environment plus the variables from the stack's ESC environments. */
  readonly env: NodeJS.ProcessEnv;
}

/** Runs Pulumi commands on a stack in a specific state backend. */
export class Backend {
  constructor(
    readonly pulumi: PulumiCli,
    readonly stack: string,
    /** Options for running Pulumi, including the environment variables that select this backend. */
    readonly execOptions: ExecOptions,
    /** The stack's configuration, or undefined if the stack doesn't exist yet. */
    readonly configuration?: StackConfiguration,
  ) {}

  withExecOptions(execOptions: ExecOptions): Backend {
    return new Backend(this.pulumi, this.stack, execOptions, this.configuration);
  }

  /** Runs a Pulumi command with --stack and captures its output. */
  query(args: readonly string[], input?: string): Promise<ProcessResult> {
    return this.pulumi.query([...args, "--stack", this.stack], this.execOptions, input);
  }

  /** Runs a Pulumi command with --stack. Throws Pulumi's error if it fails. */
  async queryOrThrow(args: readonly string[], input?: string): Promise<ProcessResult> {
    const result = await this.query(args, input);
    if (result.code !== 0) throw toPulumiError(result);
    return result;
  }

  /** Returns the output of `pulumi stack export`. */
  async exportState(...options: readonly string[]): Promise<ExportedState> {
    const result = await this.queryOrThrow(["stack", "export", ...options]);
    return parseJsonOutput(exportedStateShape, result, "stack export");
  }

  /** Replaces the stack's state atomically, and clears its pending operations. */
  async importState(state: ExportedState, resources = state.deployment.resources): Promise<void> {
    const deployment = { ...state.deployment, resources, pending_operations: [] };
    // The state contains secrets, so pass it on stdin instead of in a file.
    await this.queryOrThrow(["stack", "import"], JSON.stringify({ ...state, deployment }));
  }
}

/**
 * Finds a stack's backend: the one that Pulumi is logged in to, otherwise the project's local backend, otherwise
 * undefined.
 */
export async function findBackend(
  pulumi: PulumiCli,
  stack: string,
  execOptions: ExecOptions,
): Promise<Backend | undefined> {
  const env = omitAgentVariables(execOptions.env);
  const found = await readConfiguration(new Backend(pulumi, stack, { ...execOptions, env }));
  if (typeof found === "object") return new Backend(pulumi, stack, execOptions, found);
  const [, local] = listBackendCandidates(execOptions);
  const localResult = local && (await readConfiguration(new Backend(pulumi, stack, local)));
  const configuration = typeof localResult === "object" ? localResult : undefined;
  if (found === "no login") return local && new Backend(pulumi, stack, local, configuration);
  if (configuration === undefined) return new Backend(pulumi, stack, execOptions);
  throw new Error(
    `The state of stack "${stack}" is in ${getLocalStateDir(execOptions)}, but Pulumi uses another backend, which has no such stack. ` +
      "That backend is selected by a login, PULUMI_BACKEND_URL or backend.url in Pulumi.yaml. Deselect it (pulumi logout), or move the directory away to start with an empty state.",
  );
}

/** Opens a stack, and creates it if it doesn't exist: in the project's local backend unless Pulumi is logged in. */
export async function openOrCreateStack(
  pulumi: PulumiCli,
  stack: string,
  base: ExecOptions,
): Promise<Backend> {
  const found = await findBackend(pulumi, stack, base);
  const execOptions = found?.execOptions ?? (await createLocalBackend(base, true));
  if (found?.configuration === undefined) {
    const result = await pulumi.query(["stack", "select", "--create", stack], execOptions);
    if (result.code !== 0) throw toPulumiError(result);
  }
  const backend = await findBackend(pulumi, stack, execOptions);
  if (!backend?.configuration) throw new Error(`The stack "${stack}" doesn't exist.`);
  return backend;
}

// Pulumi's exit codes since version 3.226.
const exitCodeLoginRequired = 3;
const exitCodeStackNotFound = 6;

/** Reads the configuration that Pulumi merges from the stack configuration file, ESC environments and Pulumi.yaml. */
async function readConfiguration(
  backend: Backend,
): Promise<StackConfiguration | "no login" | "no stack"> {
  const { pulumi, stack, execOptions } = backend;
  const result = await backend.query(["config", "--json", "--open"]);
  if (result.code === exitCodeStackNotFound) return "no stack";
  // Check the message too, because other errors, such as an unreadable stack, share the login-required exit code.
  const needsLogin = result.stderr.includes("PULUMI_ACCESS_TOKEN must be set");
  if (result.code === exitCodeLoginRequired && needsLogin) return "no login";
  if (result.code !== 0) {
    await checkPulumiVersion(pulumi, execOptions, readProject(execOptions.cwd).requiredEngine);
    throw toPulumiError(result);
  }
  const variables = await readEscVariables(pulumi, stack, execOptions);
  return { values: parseConfigValues(result), env: { ...execOptions.env, ...variables } };
}

/** Returns the settings of the default Kubernetes provider from the stack configuration. */
export async function readProviderSettings(backend: Backend): Promise<ProviderSettings> {
  const { values = {}, env = {} } = backend.configuration ?? {};
  const settings = ["kubeconfig", "context", "cluster"].map(async (name) => {
    const key = `kubernetes:${name}`;
    const setting = values[key];
    if (setting?.secret !== true) return { [name]: setting?.value };
    const result = await backend.query(["config", "get", key, "--json"]);
    return result.code === 0
      ? { [name]: parseJsonOutput(settingShape, result, "config get").value }
      : { isEncrypted: true };
  });
  const found = (await Promise.all(settings)).reduce<ProviderSettings>(
    (all, setting) => ({ ...all, ...setting }),
    {},
  );
  const isSecret = found.kubeconfig === undefined && env["KUBECONFIG"]?.endsWith(secretPlaceholder);
  return isSecret ? { isEncrypted: true } : found;
}
