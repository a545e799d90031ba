import { writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { CodedError, componentType, shell } from "../../components/util";
import { commandName } from "../lib/args/parser";
import { resolveLoadBalancerAddress } from "../lib/evaluate/resources/outputs";
import { getProviderUrn } from "../lib/evaluate/resources/registration";
import { formatSunstoneLogin, readAdminPassword } from "../lib/frontend/login";
import { describeNodeOutages, findReplicas } from "../lib/frontend/replicas";
import { ApiError, type KubeApi, type ObjectRef, toObjectRef } from "../lib/kubernetes/client";
import { findCommandPod, getLoadBalancerAddresses, isFrontEnd } from "../lib/kubernetes/frontEnd";
import type { StatefulSet } from "../lib/kubernetes/kinds";
import { getName, getSecretValue } from "../lib/kubernetes/objects";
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
  description:
    "Show the Sunstone URL and the oneadmin credentials, and save the generated CA's certificate.",
  example: "",
  options: { stack: stackOption, json: jsonOption },
} as const;

export const runLogin = createStackCommand(spec, async (options, context) => {
  const result =
    (await readLoginsFromState(options, context)) ??
    (await readLoginsFromCluster(options, context));
  const { logins } = result;
  if (options.json) return { text: formatJson(logins), code: 0 };
  const blocks = await Promise.all(
    logins.map(async (login) => {
      const { frontEnd, address, password } = login;
      const title = logins.length > 1 ? `Front-end  ${frontEnd}\n` : "";
      const file = resolve(
        context.execOptions.cwd,
        `${options.stack.replace(/.*\//, "")}-${frontEnd}-ca.crt`,
      );
      return (
        title + formatSunstoneLogin(address, password) + (await saveCaCertificate(login, file))
      );
    }),
  );
  const warnings = (await verifyLogins(result)).map((warning) => `\n${warning}\n`);
  return { text: blocks.join("\n") + warnings.join(""), code: 0 };
});

/** Saves the certificate of a front-end's CA, if it has one. Returns how to make clients trust it. */
async function saveCaCertificate({ caCertificate }: SunstoneLogin, file: string): Promise<string> {
  if (caCertificate === undefined) return "";
  await writeFile(file, caCertificate);
  return `CA         ${file}\n\nImport this file into your browser as a certificate authority. For OpenNebula's CLI:\n  ${shell`export SSL_CERT_FILE=${file}`}\n`;
}

/** The Sunstone URL and credentials of a front-end. */
export interface SunstoneLogin {
  readonly frontEnd: string;
  readonly address: string;
  readonly user: string;
  readonly password: string;
  /** PEM certificate of the CA that clients must trust, if the front-end has one. */
  readonly caCertificate?: string;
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
  const { endpoints, oneadminPassword, caCertificate } = getRecordedOutputs(component);
  const password = unwrapString(oneadminPassword);
  if (endpoints === undefined || password === undefined) return undefined;
  const address = getPlainString(endpoints.fireedge) ?? sunstoneDisabled;
  const ca = getPlainString(caCertificate);
  return {
    frontEnd: getComponentName(component),
    address,
    user: "oneadmin",
    password,
    ...(ca && { caCertificate: ca }),
  };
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
  const ca = getSecretValue(
    await api.find({ ...service, kind: "Secret", name: `${service.name}-tls` }),
    "ca.crt",
  );
  return {
    frontEnd: service.name,
    address,
    user: "oneadmin",
    password,
    ...(ca && { caCertificate: ca }),
  };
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
