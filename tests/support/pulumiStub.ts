import type { EngineEvent } from "@pulumi/pulumi/automation";
import type {
  ObserveResult,
  ExecOptions,
  PulumiCli,
  ProcessResult,
  ObserveOptions,
} from "../../cli/lib/pulumi/cli/runner";
import { hasPassphrase } from "../../cli/lib/pulumi/state/localBackend";
import { type JsonObject, getObjects } from "../../cli/lib/util/json";
import { begins } from "./engineEvents";

/** A stack as a backend has it. */
export interface StubStack {
  /** Values by key; a secret one is shown only if it is asked for. */
  readonly config?: Readonly<Record<string, string | { readonly secret: string }>>;
  /** What an ESC environment sets for an update. A secret one is hidden without a passphrase. */
  readonly variables?: Readonly<Record<string, string | { readonly secret: string }>>;
  /** Inputs of Kubernetes providers in the state by their names, each with one object. */
  readonly providers?: Readonly<Record<string, JsonObject>>;
  /** Nobody has the passphrase of the state's secrets, or only a file has it. */
  readonly isSealed?: boolean | { readonly file: string };
  /** Why Pulumi can't read its settings, whatever the passphrase. */
  readonly fault?: string;
  /** Other resources in the state. */
  readonly resources?: readonly JsonObject[];
  /** What an interrupted command was doing. */
  readonly pending?: JsonObject[];
}

/** Plays Pulumi's command line, with backends and their stacks. */
export class PulumiStub implements PulumiCli {
  /** Commands of which the user sees the output. */
  readonly ran: string[] = [];
  /** Variables of the newest of these. */
  env: NodeJS.ProcessEnv = {};
  /** Stacks by the URL of their backend. */
  readonly backends: Record<string, Record<string, StubStack>> = {};
  /** URL of the backend that the user is logged in to. */
  login: string | undefined = "https://cloud";
  /** Exit codes of commands that fail. */
  readonly codes: Record<string, number> = {};
  version = "3.270.0";
  /** What the engine logs of a preview, and of an update. */
  readonly events: { preview: readonly EngineEvent[]; up: readonly EngineEvent[] } = {
    preview: [changeOf("create", true)],
    up: [changeOf("create", false)],
  };
  /** Ends when an update has done its work. */
  working: (place: ExecOptions) => Promise<void> = () => Promise.resolve();
  /** The stack that is selected. */
  selected: string | undefined;
  /** Secrets that were set, by their paths. */
  readonly typed: Record<string, string> = {};
  /** The state that was imported last. */
  imported: JsonObject | undefined;
  /** Tags of the stacks. */
  readonly tags: Record<string, string> = {};
  /** What Pulumi prints of a preview or an update. */
  output = "";
  /** Answers everything else that is asked, such as with an error. */
  answer: ProcessResult | undefined;

  query(
    [command = "", ...args]: readonly string[],
    { env }: ExecOptions,
    input = "",
  ): Promise<ProcessResult> {
    if (command === "version") return Promise.resolve(printed(`v${this.version}`));
    if (command === "stack" && args[0] === "--show-name" && this.selected !== undefined) {
      return Promise.resolve(printed(this.selected));
    }
    if (this.answer !== undefined) return Promise.resolve(this.answer);
    const stacks = this.stacksFor(env);
    if (stacks === undefined) {
      const reason =
        "PULUMI_ACCESS_TOKEN must be set for login during non-interactive CLI sessions";
      return Promise.resolve({ code: 3, stdout: "", stderr: `error: ${reason}\n` });
    }
    if (command === "stack" && args[0] === "ls") {
      return Promise.resolve(printed(Object.keys(stacks).map((name) => ({ name }))));
    }
    const stack =
      stacks[args.at(args.includes("--stack") ? args.indexOf("--stack") + 1 : -1) ?? ""];
    if (stack === undefined) {
      return Promise.resolve({ code: 6, stdout: "", stderr: "error: no stack named 'x' found\n" });
    }
    return Promise.resolve(this.onStack(stack, stacks, [command, ...args], env, input));
  }

  private onStack(
    stack: StubStack,
    stacks: Record<string, StubStack>,
    [command, ...args]: readonly string[],
    env: NodeJS.ProcessEnv,
    input: string,
  ): ProcessResult {
    if (command === "config" && args[0] === "set") {
      this.typed[args.at(-3) ?? ""] = input;
      return printed("");
    }
    if (command === "config") {
      const answer = args.includes("--json") ? configOf : tableOf;
      return answer(stack, args, env);
    }
    if (args[0] === "tag") return this.onTag(args.slice(1));
    if (args[0] === "rm" && (stack.resources ?? []).length > 0) {
      return { code: 1, stdout: "", stderr: "error: 'x' still has resources\n" };
    }
    if (args[0] === "rm") {
      Reflect.deleteProperty(stacks, args.at(-1) ?? "");
      return printed("");
    }
    if (args[0] === "rename") {
      Reflect.deleteProperty(stacks, args.at(-1) ?? "");
      stacks[args[1] ?? ""] = stack;
      return printed("");
    }
    if (args[0] === "import") {
      this.imported = JSON.parse(input) as JsonObject;
      Object.assign(stack, { resources: getObjects(this.imported, "deployment", "resources") });
    }
    const isShown = args.includes("--show-secrets");
    if (isShown && isSealed(stack, env)) return hidden;
    if (isShown && stack.fault !== undefined) {
      return { code: 255, stdout: "", stderr: `error: ${stack.fault}\n` };
    }
    return printed(args[0] === "export" ? stateOf(stack) : "");
  }

  private onTag([action, name = "", value = ""]: readonly string[]): ProcessResult {
    const known = this.tags[name];
    if (action === "set") this.tags[name] = value;
    if (action === "rm") Reflect.deleteProperty(this.tags, name);
    const isFound = action !== "get" || known !== undefined;
    return { code: isFound ? 0 : 1, stdout: `${known ?? ""}\n`, stderr: "" };
  }

  run(args: readonly string[], { env }: ExecOptions): Promise<number> {
    this.ran.push(args.join(" "));
    this.env = env;
    const stacks = this.stacksFor(env) ?? {};
    if (args.includes("--create")) stacks[args.at(-1) ?? ""] = {};
    return Promise.resolve(this.codes[args[0] ?? ""] ?? 0);
  }

  async observe(
    args: readonly string[],
    place: ExecOptions,
    { onEvent = () => undefined }: ObserveOptions,
  ): Promise<ObserveResult> {
    const code = await this.run(args, place);
    const isPreview = args[0] === "preview";
    this.events[isPreview ? "preview" : "up"].forEach(onEvent);
    if (!isPreview) await this.working(place);
    return { code, output: this.output };
  }

  private stacksFor(env: NodeJS.ProcessEnv): Record<string, StubStack> | undefined {
    const url = env["PULUMI_BACKEND_URL"] || this.login;
    return url === undefined ? undefined : (this.backends[url] ??= {});
  }
}

function isSealed({ isSealed = false }: StubStack, env: NodeJS.ProcessEnv): boolean {
  if (typeof isSealed === "boolean") return isSealed;
  const isWrong = env["PULUMI_CONFIG_PASSPHRASE"] !== undefined;
  return isWrong || env["PULUMI_CONFIG_PASSPHRASE_FILE"] !== isSealed.file;
}

/** The event with which the engine begins to create or change a ConfigMap. */
export function changeOf(op: "create" | "same" | "update", planning: boolean): EngineEvent {
  const inputs = { metadata: { name: "sample" } };
  const type = "kubernetes:core/v1:ConfigMap";
  return begins({ op, type, name: "sample", planning, inputs: [inputs, inputs] });
}

function printed(value: unknown): ProcessResult {
  const stdout = typeof value === "string" ? value : JSON.stringify(value, null, 2);
  return { code: 0, stdout: `${stdout}\n`, stderr: "" };
}

function configOf(
  { config = {} }: StubStack,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): ProcessResult {
  const shown = (value: string | { readonly secret: string }, isAsked: boolean): JsonObject => {
    if (typeof value === "string") return { value, secret: false };
    return isAsked ? { value: value.secret, secret: true } : { secret: true };
  };
  if (args[0] !== "get") {
    return printed(
      Object.fromEntries(Object.entries(config).map(([key, value]) => [key, shown(value, false)])),
    );
  }
  if (env["PULUMI_CONFIG_PASSPHRASE"] === undefined) {
    return hidden;
  }
  return printed(shown(config[args[1] ?? ""] ?? "", true));
}

const hidden = { code: 1, stdout: "", stderr: "error: passphrase must be set" };

/** The tables that Pulumi prints for people. */
function tableOf(
  { variables = {} }: StubStack,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): ProcessResult {
  const isShown = args.includes("--show-secrets");
  if (isShown && !hasPassphrase(env)) return hidden;
  const rows = Object.entries(variables).map(([name, value]) => {
    const text = typeof value === "string" ? value : isShown ? value.secret : "[secret]";
    return `${name.padEnd("ENVIRONMENT VARIABLE  ".length)}${text}\n`;
  });
  return printed(
    `KEY   VALUE\na:b   ENVIRONMENT VARIABLE\n\nENVIRONMENT VARIABLE  VALUE\n${rows.join("")}`,
  );
}

function stateOf({ providers = {}, resources: others = [], pending = [] }: StubStack): JsonObject {
  const resources = Object.entries(providers).flatMap(([name, inputs]): JsonObject[] => {
    const urn = `urn:pulumi:dev::sample::pulumi:providers:kubernetes::${name}`;
    return [
      { type: "pulumi:providers:kubernetes", urn, id: "1", inputs },
      { type: "kubernetes:core/v1:Service", provider: `${urn}::1` },
    ];
  });
  const deployment = { resources: [...resources, ...others], pending_operations: pending };
  return { version: 3, deployment };
}
