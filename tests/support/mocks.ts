import * as pulumi from "@pulumi/pulumi";
import type {
  ReadResourceRequest,
  RegisterErrorHookRequest,
  RegisterResourceHookRequest,
  RegisterResourceRequest,
} from "@pulumi/pulumi/proto/resource_pb";
import { toResourceRequest } from "../../cli/lib/evaluate/monitor/registration";
import { getResourceClass, type ResourceRequest } from "../../cli/lib/evaluate/resources/resource";
import { OpenNebula, type OpenNebulaArgs } from "../../index";
import { answer, answerToCall, type World } from "./providerAnswers";
import { temporaryFolder } from "./scratch";
import { settle } from "./settle";
import { covered, opened, type JsonObject } from "./wire";

/** A resource as the program registered it, with `[secret]` in the place of each secret input. */
export interface Recorded extends ResourceRequest {
  /** Id of the existing object that it takes over; "" if it makes one. */
  readonly importId: string;
  /** URNs of what must be there first. */
  readonly dependencies: readonly string[];
  /** Inputs with secrets in the clear. */
  readonly open: JsonObject;
}

/** Where and as what a program runs. Default: an update, where a load balancer gives the address 192.0.2.1. */
export type Circumstances = Partial<World>;

/** What a program deployed. */
export interface Deployment<T> {
  readonly result: T;
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  readonly resources: readonly Recorded[];
  /** Objects that it looks up, with the URNs of what must be there first. */
  readonly lookups: readonly Looked[];
  /** Names of its hooks; none without an engine. */
  readonly hooks: readonly string[];
}

/** An object as the program looked it up. */
export interface Looked {
  readonly name: string;
  /** URN of the parent, by whose provider it is read. */
  readonly parent: string;
  readonly dependencies: readonly string[];
  /** Resources that were made before it was asked for, such as "Job one-start". */
  readonly made: readonly string[];
}

/** Runs a program on mocks, in an empty working directory. */
export async function run<T>(
  program: () => T,
  { preview = false, balancer = [{ ip: "192.0.2.1" }], namespace, written }: Circumstances = {},
): Promise<Deployment<T>> {
  const resources: Recorded[] = [];
  const lookups: Looked[] = [];
  const made: string[] = [];
  const hooks: string[] = [];
  const warnings = recordWarnings();
  await pulumi.runtime.setMocks(
    {
      newResource: ({ type, name, inputs }) =>
        answer(type, name, inputs as JsonObject, { preview, balancer, namespace, written }),
      call: ({ token, inputs }) => answerToCall(token, inputs as JsonObject),
    },
    "project",
    "dev",
    preview,
  );
  recordRegistrations(resources, made);
  recordLookups(lookups, made);
  recordHooks(hooks);
  const settled = await inEmptyFolder(() => settle(program));
  return { ...settled, warnings, resources, lookups, hooks };
}

/** Deploys one front-end on mocks. */
export function deploy(
  args: OpenNebulaArgs,
  circumstances: Circumstances = {},
  name = "one",
): Promise<Deployment<OpenNebula>> {
  return run(() => new OpenNebula(name, args), circumstances);
}

/** The resources of one type, such as "kubernetes:core/v1:Service". */
export function allOf({ resources }: Pick<Deployment<unknown>, "resources">, type: string) {
  return resources.filter((resource) => resource.type === type);
}

/** The one resource of this type, and of this name if there are several. */
export function oneOf(
  deployment: Pick<Deployment<unknown>, "resources">,
  type: string,
  name?: string,
): Recorded {
  const found = allOf(deployment, type).filter((r) => name === undefined || r.name === name);
  const [first] = found;
  if (first === undefined || found.length > 1) {
    throw new Error(`${found.length} resources are ${type} ${name ?? ""}`);
  }
  return first;
}

type Answered = (...answer: readonly unknown[]) => void;

interface Monitor {
  registerResource(message: RegisterResourceRequest, callback: Answered): unknown;
  readResource(message: ReadResourceRequest, callback: unknown): unknown;
}

function recordLookups(lookups: Looked[], made: readonly string[]): void {
  const monitor = pulumi.runtime.getMonitor() as unknown as Monitor;
  const read = monitor.readResource.bind(monitor);
  monitor.readResource = (message, callback) => {
    lookups.push({
      name: message.getName(),
      parent: message.getParent(),
      dependencies: message.getDependenciesList(),
      made: [...made],
    });
    return read(message, callback);
  };
}

// The mocks of the SDK take none.
function recordHooks(hooks: string[]): void {
  const take = (
    message: RegisterErrorHookRequest | RegisterResourceHookRequest,
    done: (error: null) => void,
  ): void => {
    hooks.push(message.getName());
    done(null);
  };
  const monitor = pulumi.runtime.getMonitor() as unknown as Monitor;
  Object.assign(monitor, { registerResourceHook: take, registerErrorHook: take });
}

// The mocks aren't told of parents and options, and get a secret inside of an input as one around the whole of it.
function recordRegistrations(resources: Recorded[], made: string[]): void {
  const monitor = pulumi.runtime.getMonitor() as unknown as Monitor;
  const register = monitor.registerResource.bind(monitor);
  monitor.registerResource = (message, callback) => {
    const request = toResourceRequest(message);
    resources.push({
      ...request,
      dependencies: message.getDependenciesList(),
      importId: message.getImportid(),
      inputs: covered(request.inputs),
      open: opened(request.inputs),
    });
    return register(message, (...answer) => {
      made.push(`${getResourceClass(request.type)} ${request.name}`);
      callback(...answer);
    });
  };
}

// Without an engine the SDK prints warnings.
function recordWarnings(): string[] {
  const warnings: string[] = [];
  Object.assign(pulumi.log, {
    warn: (message: string): Promise<void> => {
      warnings.push(message);
      return Promise.resolve();
    },
  });
  return warnings;
}

const empty = temporaryFolder();

async function inEmptyFolder<T>(work: () => Promise<T>): Promise<T> {
  const before = process.cwd();
  process.chdir(empty);
  try {
    return await work();
  } finally {
    process.chdir(before);
  }
}
