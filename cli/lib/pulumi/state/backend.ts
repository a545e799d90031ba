import type { ProviderSettings } from "../../kubernetes/auth/kubeconfig";
import { asObject, type JsonObject, objectAt, objectsAt, textAt } from "../../util/json";
import { readProject } from "../../yaml/projectFile";
import { environmentVariables, hiddenValue } from "../cli/escEnvironment";
import { withoutAgents } from "../cli/prefetch";
import {
  engineVersion,
  failureOf,
  jsonOf,
  type Place,
  type Pulumi,
  type Result,
} from "../cli/runner";
import { stateFolder, statePlaces } from "./localBackend";

/** A stack's configuration, as an update sees it. */
export interface Configuration {
  /** Configuration values, as merged by Pulumi. */
  readonly values: JsonObject;
  /** The process environment plus the variables from the stack's ESC environments. */
  readonly env: NodeJS.ProcessEnv;
}

/** Runs Pulumi commands on a stack in a specific state backend. */
export class Backend {
  constructor(
    readonly pulumi: Pulumi,
    readonly stack: string,
    /** Includes the environment variables that select the backend. */
    readonly place: Place,
    /** Undefined if the stack doesn't exist yet. */
    readonly configuration?: Configuration,
  ) {}

  at(execOptions: Place): Backend {
    return new Backend(this.pulumi, this.stack, execOptions, this.configuration);
  }

  /** Runs a Pulumi command with --stack and captures its output. */
  ask(args: readonly string[], input?: string): Promise<Result> {
    return this.pulumi.ask([...args, "--stack", this.stack], this.place, input);
  }

  /** Runs a Pulumi command with --stack. Throws Pulumi's error if it fails. */
  async succeed(args: readonly string[], input?: string): Promise<Result> {
    const result = await this.ask(args, input);
    if (result.code !== 0) throw failureOf(result);
    return result;
  }

  /** Returns the output of `pulumi stack export`. */
  async state(...options: readonly string[]): Promise<JsonObject> {
    return objectAt(jsonOf(await this.succeed(["stack", "export", ...options])));
  }

  /** Replaces the stack's state atomically, and clears its pending operations. */
  async importState(
    state: JsonObject,
    resources = objectsAt(state, "deployment", "resources"),
  ): Promise<void> {
    const deployment = { ...objectAt(state, "deployment"), resources, pending_operations: [] };
    // The state contains secrets, so pass it on stdin instead of in a file.
    await this.succeed(["stack", "import"], JSON.stringify({ ...state, deployment }));
  }
}

/**
 * Finds a stack's backend: the one that Pulumi is logged in to, otherwise the project's local backend, otherwise
 * undefined.
 */
export async function findBackend(
  pulumi: Pulumi,
  stack: string,
  execOptions: Place,
): Promise<Backend | undefined> {
  const env = withoutAgents(execOptions.env);
  const found = await readConfiguration(new Backend(pulumi, stack, { ...execOptions, env }));
  if (typeof found === "object") return new Backend(pulumi, stack, execOptions, found);
  const [, local] = statePlaces(execOptions);
  const localResult = local && (await readConfiguration(new Backend(pulumi, stack, local)));
  const configuration = typeof localResult === "object" ? localResult : undefined;
  if (found === "no login") return local && new Backend(pulumi, stack, local, configuration);
  if (configuration === undefined) return new Backend(pulumi, stack, execOptions);
  throw new Error(
    `The state of stack "${stack}" is in ${stateFolder(execOptions)}, but Pulumi uses another backend, which has no such stack. ` +
      "That backend is selected by a login, PULUMI_BACKEND_URL or backend.url in Pulumi.yaml. Deselect it (pulumi logout), or move the directory away to start with an empty state.",
  );
}

// Pulumi's exit codes since version 3.226.
const exitCodeLoginRequired = 3;
const exitCodeStackNotFound = 6;

/** Reads the configuration that Pulumi merges from the stack configuration file, ESC environments and Pulumi.yaml. */
async function readConfiguration(
  backend: Backend,
): Promise<Configuration | "no login" | "no stack"> {
  const { pulumi, stack, place: execOptions } = backend;
  const result = await backend.ask(["config", "--json", "--open"]);
  if (result.code === exitCodeStackNotFound) return "no stack";
  // Other errors share this exit code, such as a stack that the user isn't allowed to read.
  if (
    result.code === exitCodeLoginRequired &&
    result.stderr.includes("PULUMI_ACCESS_TOKEN must be set")
  ) {
    return "no login";
  }
  if (result.code !== 0) {
    await engineVersion(pulumi, execOptions, readProject(execOptions.folder).requiredEngine);
    throw failureOf(result);
  }
  const variables = await environmentVariables(pulumi, stack, execOptions);
  return { values: asObject(jsonOf(result)), env: { ...execOptions.env, ...variables } };
}

/** Returns the settings of the default Kubernetes provider from the stack configuration. */
export async function configuredProvider(backend: Backend): Promise<ProviderSettings> {
  const { values = {}, env = {} } = backend.configuration ?? {};
  const settings = ["kubeconfig", "context", "cluster"].map(async (name) => {
    const key = `kubernetes:${name}`;
    const setting = asObject(values[key]);
    if (setting["secret"] !== true) return { [name]: textAt(setting, "value") };
    const result = await backend.ask(["config", "get", key, "--json"]);
    return result.code === 0 ? { [name]: textAt(jsonOf(result), "value") } : { isEncrypted: true };
  });
  const found = Object.assign({}, ...(await Promise.all(settings))) as ProviderSettings;
  const isSecret = found.kubeconfig === undefined && env["KUBECONFIG"]?.endsWith(hiddenValue);
  return isSecret ? { isEncrypted: true } : found;
}
