import { componentType } from "../../../components/util";
import type { Address, Api } from "../../lib/kubernetes/client";
import type { Tools } from "../../lib/pulumi/commandContext";
import { backendOf, openCluster } from "../../lib/pulumi/openStack";
import type { Options } from "../../lib/pulumi/stackOptions";
import { plain } from "../../lib/pulumi/state/checkpoint";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../lib/util/json";

/** The Sunstone URL and credentials of a front-end. */
export interface Login {
  readonly frontEnd: string;
  readonly address: string;
  readonly user: string;
  readonly password: string;
}

/** The API methods that password verification needs. */
export type Asked = Pick<Api, "exec" | "find" | "list">;

/** Logins, with what is needed to verify them against the running front-ends. */
export interface Logins {
  readonly logins: readonly Login[];
  readonly statefulSets: readonly Address[];
  readonly connect: () => Promise<Asked>;
}

/** Shown instead of the Sunstone URL if FireEdge is disabled. */
export const isOff = "is off";

/**
 * Reads the logins from the Pulumi state. Returns undefined if any is unavailable: a failed `up` leaves a front-end
 * without outputs, and the state or its passphrase may be lost.
 */
export async function recordedLogins(options: Options, tools: Tools): Promise<Logins | undefined> {
  const backend = await backendOf(options, tools).catch(() => undefined);
  const state = await backend?.state("--show-secrets").catch(() => undefined);
  const resources = objectsAt(state, "deployment", "resources");
  const frontEnds = resources.filter((resource) => resource["type"] === componentType);
  const logins = frontEnds.flatMap((resource) => parseLogin(resource) ?? []);
  if (logins.length === 0 || logins.length < frontEnds.length) return undefined;
  const encryptedProvider = { provider: { isEncrypted: true } };
  return {
    logins,
    statefulSets: frontEnds.map(toStatefulSetRef),
    connect: async () =>
      (await openCluster(options, encryptedProvider, Promise.resolve(backend), tools)).api,
  };
}

function parseLogin(component: JsonObject): Login | undefined {
  const outputs = valueAt(component, "outputs");
  const endpoints = valueAt(outputs, "endpoints");
  const password = plain(valueAt(outputs, "oneadminPassword"));
  if (endpoints === undefined || password === undefined) return undefined;
  const address = textAt(endpoints, "fireedge") ?? isOff;
  return { frontEnd: getComponentName(component), address, user: "oneadmin", password };
}

function getComponentName(component: JsonObject): string {
  return textAt(component, "urn")?.split("::").at(-1) ?? "";
}

function toStatefulSetRef(component: JsonObject): Address {
  const name = getComponentName(component);
  const namespace = textAt(component, "outputs", "namespace");
  return { apiVersion: "apps/v1", kind: "StatefulSet", name, namespace };
}
