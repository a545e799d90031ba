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

/** A stack's configuration, as an update gets it. */
export interface Configuration {
  /** Settings as Pulumi merges them. */
  readonly values: JsonObject;
  /** Variables of this process, with those that the stack's ESC environments set. */
  readonly env: NodeJS.ProcessEnv;
}

/** The backend with a stack's state. */
export class Backend {
  constructor(
    readonly pulumi: Pulumi,
    readonly stack: string,
    /** With the environment variables that select the backend. */
    readonly place: Place,
    /** Undefined if the stack doesn't exist yet. */
    readonly configuration?: Configuration,
  ) {}

  /** The same stack where other variables are set. */
  at(place: Place): Backend {
    return new Backend(this.pulumi, this.stack, place, this.configuration);
  }

  /** Runs one of Pulumi's commands on the stack. */
  ask(words: readonly string[], input?: string): Promise<Result> {
    return this.pulumi.ask([...words, "--stack", this.stack], this.place, input);
  }

  /** The same for a command that has to succeed. An error has Pulumi's own words. */
  async succeed(words: readonly string[], input?: string): Promise<Result> {
    const result = await this.ask(words, input);
    if (result.code !== 0) throw failureOf(result);
    return result;
  }

  /** The stack's state as Pulumi exports it. */
  async state(...options: readonly string[]): Promise<JsonObject> {
    return objectAt(jsonOf(await this.succeed(["stack", "export", ...options])));
  }

  /** Writes a state, in one step. Pulumi then forgets operations that were interrupted. */
  async importState(
    state: JsonObject,
    resources = objectsAt(state, "deployment", "resources"),
  ): Promise<void> {
    const deployment = { ...objectAt(state, "deployment"), resources, pending_operations: [] };
    // It has secrets, so it goes to Pulumi directly, and in no file.
    await this.succeed(["stack", "import"], JSON.stringify({ ...state, deployment }));
  }
}

/**
 * Finds a stack's backend: the backend that Pulumi is logged in to, else the project's own; undefined without either.
 */
export async function findBackend(
  pulumi: Pulumi,
  stack: string,
  place: Place,
): Promise<Backend | undefined> {
  const env = withoutAgents(place.env);
  const found = await readConfiguration(new Backend(pulumi, stack, { ...place, env }));
  if (typeof found === "object") return new Backend(pulumi, stack, place, found);
  const [, local] = statePlaces(place);
  const own = local && (await readConfiguration(new Backend(pulumi, stack, local)));
  const configuration = typeof own === "object" ? own : undefined;
  if (found === "no login") return local && new Backend(pulumi, stack, local, configuration);
  if (configuration === undefined) return new Backend(pulumi, stack, place);
  throw new Error(
    `The state of stack "${stack}" is in ${stateFolder(place)}, but Pulumi uses another backend, which has no such stack. ` +
      "Its login, PULUMI_BACKEND_URL or backend.url of Pulumi.yaml selects that: undo it (pulumi logout), or move the folder away to start with an empty state.",
  );
}

// Pulumi's exit codes since version 3.226.
const loginNeeded = 3;
const stackNotFound = 6;

/** Asks Pulumi for a stack's configuration, which merges its file, its environments and Pulumi.yaml, or what it lacks. */
async function readConfiguration(
  backend: Backend,
): Promise<Configuration | "no login" | "no stack"> {
  const { pulumi, stack, place } = backend;
  const result = await backend.ask(["config", "--json", "--open"]);
  if (result.code === stackNotFound) return "no stack";
  // Other errors have the same code, such as a stack that this user may not read.
  if (result.code === loginNeeded && result.stderr.includes("PULUMI_ACCESS_TOKEN must be set")) {
    return "no login";
  }
  if (result.code !== 0) {
    await engineVersion(pulumi, place, readProject(place.folder).requiredEngine);
    throw failureOf(result);
  }
  const variables = await environmentVariables(pulumi, stack, place);
  return { values: asObject(jsonOf(result)), env: { ...place.env, ...variables } };
}

/** The settings of the provider that Pulumi makes from a stack's configuration. */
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
  const isHidden = found.kubeconfig === undefined && env["KUBECONFIG"]?.endsWith(hiddenValue);
  return isHidden ? { isEncrypted: true } : found;
}
