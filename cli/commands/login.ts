import { CodedError, componentType } from "../../components/util";
import { commandName } from "../lib/args/parser";
import { resolveLoadBalancerAddress } from "../lib/evaluate/resources/outputs";
import { getProviderUrn } from "../lib/evaluate/resources/registration";
import { formatSunstoneLogin, readAdminPassword } from "../lib/frontend/login";
import { describeNodeOutages, findReplicas } from "../lib/frontend/replicas";
import { ApiError, type KubeApi, type ObjectRef, toObjectRef } from "../lib/kubernetes/client";
import { findCommandPod, getLoadBalancerAddresses, isFrontEnd } from "../lib/kubernetes/frontEnd";
import type { StatefulSet } from "../lib/kubernetes/kinds";
import { getName } from "../lib/kubernetes/objects";
import { isReady } from "../lib/kubernetes/pods";
import type { CommandContext } from "../lib/pulumi/commandContext";
import { getRecordedOutputs } from "../lib/pulumi/componentValues";
import {
  type ClusterConnection,
  findStackBackend,
  openCluster,
  openStack,
} from "../lib/pulumi/connection";
import { listFrontEndStatefulSets } from "../lib/pulumi/desiredState";
import {
  createStackCommand,
  jsonOption,
  stackOption,
  type StackOptions,
} from "../lib/pulumi/options";
import { getDeclaredObject, type StateResource } from "../lib/pulumi/state/deployment";
import { unwrapString } from "../lib/pulumi/state/state";
import { formatShortList } from "../lib/util/format";
import { formatJson } from "../lib/util/json";
import { getPlainString } from "../lib/util/serialized";
import { withTimeoutFallback } from "../lib/util/timeouts";

const spec = {
  name: "login",
  description: "Show the Sunstone URL and the oneadmin credentials.",
  example: "",
  options: { stack: stackOption, json: jsonOption },
} as const;

export const runLogin = createStackCommand(spec, async (options, context) => {
  const result =
    (await readLoginsFromState(options, context)) ??
    (await readLoginsFromCluster(options, context));
  const { logins } = result;
  if (options.json) return { text: formatJson(logins), code: 0 };
  const blocks = logins.map(({ frontEnd, address, password }) => {
    const title = logins.length > 1 ? `Front-end  ${frontEnd}\n` : "";
    return title + formatSunstoneLogin(address, password);
  });
  const warnings = (await verifyLogins(result)).map((warning) => `\n${warning}\n`);
  return { text: blocks.join("\n") + warnings.join(""), code: 0 };
});

/** The Sunstone URL and credentials of a front-end. */
export interface SunstoneLogin {
  readonly frontEnd: string;
  readonly address: string;
  readonly user: string;
  readonly password: string;
}

/** The API methods that password verification needs. */
export type LoginApi = Pick<KubeApi, "exec" | "find" | "list">;

/** Logins, with what is needed to verify them against the running front-ends. */
export interface StackLogins {
  readonly logins: readonly SunstoneLogin[];
  readonly statefulSets: readonly ObjectRef<"StatefulSet">[];
  readonly connect: () => Promise<LoginApi>;
}

/** Shown instead of the Sunstone URL if FireEdge is disabled. */
const sunstoneDisabled = "is off";

/**
 * Reads the logins from the Pulumi state. Returns undefined if any is unavailable: a failed `up` leaves a front-end
 * without outputs, and the state or its passphrase may be lost.
 */
async function readLoginsFromState(
  options: StackOptions,
  context: CommandContext,
): Promise<StackLogins | undefined> {
  const backend = await findStackBackend(options, context).catch(() => undefined);
  const state = await backend?.exportState("--show-secrets").catch(() => undefined);
  const resources = state?.deployment.resources ?? [];
  const frontEnds = resources.filter(({ type }) => type === componentType);
  const logins = frontEnds.flatMap((resource) => parseLogin(resource) ?? []);
  if (logins.length === 0 || logins.length < frontEnds.length) return undefined;
  const statefulSet = resources.find((resource) => isFrontEnd(getDeclaredObject(resource)));
  const urn = getProviderUrn({ provider: statefulSet?.provider ?? "" });
  const explicitProvider = /^$|::default[^:]*$/.test(urn)
    ? undefined
    : { urn, settings: undefined };
  const encryptedProvider = { provider: { isEncrypted: true }, explicitProvider };
  return {
    logins,
    statefulSets: frontEnds.map(toStatefulSetRef),
    connect: async () =>
      (await openCluster(options, encryptedProvider, Promise.resolve(backend), context)).api,
  };
}

function parseLogin(component: StateResource): SunstoneLogin | undefined {
  const { endpoints, oneadminPassword } = getRecordedOutputs(component);
  const password = unwrapString(oneadminPassword);
  if (endpoints === undefined || password === undefined) return undefined;
  const address = getPlainString(endpoints.fireedge) ?? sunstoneDisabled;
  return { frontEnd: getComponentName(component), address, user: "oneadmin", password };
}

function getComponentName(component: StateResource): string {
  return component.urn.split("::").at(-1) ?? "";
}

function toStatefulSetRef(component: StateResource): ObjectRef<"StatefulSet"> {
  const name = getComponentName(component);
  const namespace = getPlainString(getRecordedOutputs(component).namespace);
  return { apiVersion: "apps/v1", kind: "StatefulSet", name, namespace };
}

/** Reads the logins of a stack's front-ends from the cluster, independently of the Pulumi state. */
async function readLoginsFromCluster(
  options: StackOptions,
  context: CommandContext,
): Promise<StackLogins> {
  const { stack, cluster } = await openStack(options, context);
  const declared = listFrontEndStatefulSets(stack).map(toObjectRef);
  const found = await Promise.all(declared.map((ref) => cluster.api.find(ref)));
  const running = found.filter((statefulSet) => statefulSet !== undefined);
  if (running.length === 0) throw await createNotDeployedError(options.stack, declared, cluster);
  const logins = running.map((statefulSet) =>
    readLogin(cluster.api, statefulSet, stack.sunstones?.[getName(statefulSet) ?? ""]),
  );
  return {
    logins: await Promise.all(logins),
    statefulSets: running.map(toObjectRef),
    connect: () => Promise.resolve(cluster.api),
  };
}

async function readLogin(
  api: KubeApi,
  statefulSet: StatefulSet,
  sunstone?: string,
): Promise<SunstoneLogin> {
  const service = { ...toObjectRef(statefulSet), apiVersion: "v1", kind: "Service" } as const;
  const [loadBalancer] = getLoadBalancerAddresses((await api.find(service)) ?? {});
  const url =
    sunstone === undefined ? sunstoneDisabled : resolveLoadBalancerAddress(sunstone, loadBalancer);
  const address = url ?? "has no load balancer address yet";
  const password = await readAdminPassword(api, statefulSet);
  return { frontEnd: service.name, address, user: "oneadmin", password };
}

async function createNotDeployedError(
  stack: string,
  declared: readonly ObjectRef[],
  { api, name }: ClusterConnection,
): Promise<Error> {
  const sought = declared.map(formatRef);
  // Ignore errors: the list only improves an error message, and RBAC may forbid listing all StatefulSets.
  const all = await api.list("apps/v1", "StatefulSet").catch(() => []);
  const others = all.filter(isFrontEnd).map(toObjectRef).map(formatRef);
  const expected = `${formatShortList(sought) || "none is declared"}, ${name}`;
  const hint =
    others.length === 0
      ? `Deploy it with ${commandName} up.`
      : `The cluster runs ${formatShortList(others)}. Select the matching stack with --stack.`;
  const message = `Stack "${stack}" has no deployed front-end (${expected}). ${hint}`;
  return new CodedError("NotDeployed", message);
}

function formatRef({ name, namespace = "default" }: ObjectRef): string {
  return `${name} in namespace ${namespace}`;
}

/** Returns warnings about replicas on failed nodes and about rejected passwords. Gives up after five seconds. */
export async function verifyLogins({ statefulSets, connect }: StackLogins): Promise<string[]> {
  const api = connect();
  const checks = statefulSets.map(async (ref) => {
    const rejection = api.then((connected) => isPasswordRejected(connected, ref));
    const replicas = api.then((connected) => findReplicas(connected, ref.name, ref.namespace));
    const outages = withTimeoutFallback(replicas.then(describeNodeOutages), 5, []);
    if (!(await withTimeoutFallback(rejection, 5, false))) return outages;
    return [
      ...(await outages),
      `OpenNebula on ${ref.name} rejects this password because it was changed in OpenNebula. ` +
        'See "Reset a lost oneadmin password" in docs/security/key-rotation.md.',
    ];
  });
  return (await Promise.all(checks)).flat();
}

async function isPasswordRejected(api: LoginApi, ref: ObjectRef<"StatefulSet">): Promise<boolean> {
  try {
    const statefulSet = await api.find(ref);
    if (statefulSet === undefined) return false;
    const pod = await findCommandPod(api, statefulSet);
    if (!isReady((await api.find(pod)) ?? {})) return false;
    await api.exec(pod, "oned", ["oneuser", "show", "0"]);
    return false;
  } catch (error) {
    return error instanceof ApiError && /couldn't be authenticated/i.test(error.message);
  }
}
