import { type ErrorCode, hasErrorCode } from "../../../components/util";
import { option, stackOption } from "../args/spec";
import type { KubeApi } from "../kubernetes/client";
import { getInstanceName } from "../kubernetes/frontEnd";
import type { KubeObject, Pod, StatefulSet } from "../kubernetes/kinds";
import { getLabel, getName, getObjectKey } from "../kubernetes/objects";
import type { PulumiCli } from "../pulumi/cli/runner";
import type { CommandContext } from "../pulumi/commandContext";
import { type ClusterConnection, connectCluster, openStack } from "../pulumi/connection";
import { type DesiredState, listFrontEndStatefulSets } from "../pulumi/desiredState";
import { frontEndOption, resolveStackOptions, type StackArguments } from "../pulumi/options";
import { getErrorMessage, UsageError } from "../util/errors";
import { formatList } from "../util/format";
import { rejectOnTimeout } from "../util/timeouts";

/** Options that select a front-end, either by its stack or by its namespace. */
export const locationOptions = {
  stack: stackOption,
  namespace: {
    ...option("NAME", "use this namespace of the current kube context instead of a Pulumi project"),
    short: "n",
  },
  "front-end": frontEndOption,
} as const;

/** Identifies a front-end in a cluster. */
export interface FrontEndKey {
  readonly name: string;
  readonly namespace: string;
}

/** A front-end, which needn't be running, and the connection to its cluster. */
export interface LocatedFrontEnd extends FrontEndKey {
  readonly cluster: ClusterConnection;
  /** Undefined if the front-end was selected with --namespace. */
  readonly stack: { readonly name: string; readonly desired: DesiredState } | undefined;
}

/** Time after which a Pulumi command counts as failed, and the stack configuration file is used alone. */
const pulumiTimeoutSeconds = 10;

/** Finds the front-end that the options select. Works without Pulumi's state, and with --namespace without a project. */
export async function locateFrontEnd(
  parsed: StackArguments<typeof locationOptions>,
  context: CommandContext,
): Promise<LocatedFrontEnd> {
  const { namespace, "front-end": name } = parsed;
  if (namespace === undefined) return locateInStack(parsed, limitPulumiTime(context));
  if (parsed.stack !== undefined) {
    throw new UsageError("ConflictingOptions", "Use either --stack or --namespace, not both.");
  }
  if (!/^[a-z0-9-]+$/.test(namespace)) {
    throw new UsageError("InvalidNamespace", `--namespace "${namespace}" isn't a namespace name.`);
  }
  const cluster = await connectCluster({}, context.execOptions);
  const found = name ?? (await discoverFrontEndName(cluster.api, namespace));
  return { name: found, namespace, cluster, stack: undefined };
}

async function locateInStack(
  parsed: StackArguments<typeof locationOptions>,
  context: CommandContext,
): Promise<LocatedFrontEnd> {
  const addHint = (code: ErrorCode, error: unknown): never => {
    const hint = "To find the front-end without a working Pulumi project, use --namespace.";
    throw new UsageError(code, `${getErrorMessage(error)}\n${hint}`, { cause: error });
  };
  const options = await resolveStackOptions(parsed, context).catch((error: unknown) => {
    if (hasErrorCode(error, "ProjectNotFound")) return addHint("ProjectNotFound", error);
    throw error;
  });
  const evaluate: CommandContext["evaluate"] = (...request) =>
    context.evaluate(...request).catch((error: unknown) => addHint("EvaluationFailed", error));
  const { stack, cluster } = await openStack({ ...options, quiet: true }, { ...context, evaluate });
  const statefulSet = selectFrontEnd(listFrontEndStatefulSets(stack), parsed["front-end"]);
  return { ...getObjectKey(statefulSet), cluster, stack: { name: options.stack, desired: stack } };
}

/** Returns a context whose Pulumi queries fail if the backend hangs. After one timeout, all further queries fail at once. */
function limitPulumiTime(context: CommandContext): CommandContext {
  const { pulumi, log } = context;
  let timeout: Error | undefined;
  const query: PulumiCli["query"] = async (...args) => {
    if (timeout !== undefined) throw timeout;
    const signal = AbortSignal.timeout(pulumiTimeoutSeconds * 1000);
    return rejectOnTimeout(pulumi.query(...args), signal).catch((error: unknown) => {
      if (!signal.aborted) throw error;
      timeout = new Error(`Pulumi didn't respond within ${pulumiTimeoutSeconds} s.`);
      log(`Warning: ${timeout.message} Continuing with the stack configuration file.`);
      throw timeout;
    });
  };
  const [run, observe] = [pulumi.run.bind(pulumi), pulumi.observe.bind(pulumi)];
  return { ...context, pulumi: { query, run, observe } };
}

/** Returns the name of the only front-end in a namespace. Pods identify a front-end even if its StatefulSet is missing. */
async function discoverFrontEndName(api: KubeApi, namespace: string): Promise<string> {
  const lists: Promise<KubeObject[]>[] = [
    api.list("apps/v1", "StatefulSet", namespace),
    api.list("v1", "Pod", namespace),
  ];
  const results = await Promise.allSettled(lists);
  const objects = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
  const names = objects.filter(isFrontEndObject).flatMap((object) => getInstanceName(object) ?? []);
  const [name, ...others] = new Set(names);
  if (name !== undefined && others.length === 0) return name;
  if (name !== undefined) {
    throw new UsageError(
      "AmbiguousFrontEnd",
      `Namespace ${namespace} has the front-ends ${formatList([name, ...others])}. Select one with --front-end.`,
    );
  }
  const failure = results.find((result) => result.status === "rejected");
  const reason = failure === undefined ? "" : ` (${getErrorMessage(failure.reason)})`;
  throw new UsageError(
    "FrontEndNotFound",
    `No front-end was found in namespace ${namespace}${reason}. Check the namespace, or name the front-end with --front-end.`,
  );
}

function isFrontEndObject(object: KubeObject): boolean {
  return getLabel(object, "app.kubernetes.io/name") === "opennebula";
}

/** Returns true if a Kubernetes object has the labels of the front-end `name`. */
export function belongsToFrontEnd(object: KubeObject, name: string): boolean {
  return isFrontEndObject(object) && getInstanceName(object) === name;
}

/** Returns the ordinal of a replica's pod of the front-end `name`, or undefined for any other pod. */
export function getReplicaOrdinal(pod: Pod, name: string): number | undefined {
  const [, prefix, ordinal] = /^(.+)-(\d+)$/.exec(getName(pod) ?? "") ?? [];
  return prefix === name ? Number(ordinal) : undefined;
}

/** Describes a front-end's StatefulSet by its pods, for users who may read pods but not StatefulSets. */
export function inferStatefulSet({ name, namespace }: FrontEndKey, pods: readonly Pod[]) {
  const replicas = Math.max(0, ...pods.flatMap((pod) => getReplicaOrdinal(pod, name) ?? [])) + 1;
  return { metadata: { name, namespace }, spec: { replicas } };
}

/** Returns the stack's StatefulSet of the front-end `name`, or its only one. Throws unless exactly one matches. */
export function selectFrontEnd(frontEnds: readonly StatefulSet[], name: string | undefined) {
  const named =
    name === undefined ? frontEnds : frontEnds.filter((object) => getName(object) === name);
  const [found, ...others] = named;
  const names = formatList(frontEnds.map((object) => getName(object) ?? ""));
  if (found === undefined) {
    throw new UsageError(
      "FrontEndNotFound",
      `The stack has no front-end ${name ?? ""}. Its front-ends: ${names || "none"}.`,
    );
  }
  if (others.length > 0) {
    throw new UsageError(
      "AmbiguousFrontEnd",
      `The stack has the front-ends ${names}. Select one with --front-end.`,
    );
  }
  return found;
}
