import { componentType } from "../../../components/util";
import type { Address, Api } from "../../lib/kubernetes/client";
import type { Tools } from "../../lib/pulumi/commandContext";
import { backendOf, openCluster } from "../../lib/pulumi/openStack";
import type { Options } from "../../lib/pulumi/stackOptions";
import { plain } from "../../lib/pulumi/state/checkpoint";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../lib/util/json";

/** Login to a front-end. */
export interface Login {
  readonly frontEnd: string;
  readonly address: string;
  readonly user: string;
  readonly password: string;
}

/** What a login asks of the cluster. */
export type Asked = Pick<Api, "exec" | "find" | "list">;

/** Logins, and the way to the front-ends that have to accept them. */
export interface Logins {
  readonly logins: readonly Login[];
  readonly statefulSets: readonly Address[];
  readonly connect: () => Promise<Asked>;
}

/** Where Sunstone is without FireEdge. */
export const isOff = "is off";

/**
 * Logins in Pulumi's state; undefined if it lacks one. An `up` that failed leaves a front-end without outputs, and the state
 * may be lost, or nobody may have its passphrase.
 */
export async function recordedLogins(options: Options, tools: Tools): Promise<Logins | undefined> {
  const backend = await backendOf(options, tools).catch(() => undefined);
  const state = await backend?.state("--show-secrets").catch(() => undefined);
  const resources = objectsAt(state, "deployment", "resources");
  const frontEnds = resources.filter((one) => one["type"] === componentType);
  const logins = frontEnds.flatMap((one) => loginOf(one) ?? []);
  if (logins.length === 0 || logins.length < frontEnds.length) return undefined;
  const onlyPulumiKnows = { provider: { isEncrypted: true } };
  return {
    logins,
    statefulSets: frontEnds.map(statefulSetOf),
    connect: async () =>
      (await openCluster(options, onlyPulumiKnows, Promise.resolve(backend), tools)).api,
  };
}

function loginOf(component: JsonObject): Login | undefined {
  const outputs = valueAt(component, "outputs");
  const endpoints = valueAt(outputs, "endpoints");
  const password = plain(valueAt(outputs, "oneadminPassword"));
  if (endpoints === undefined || password === undefined) return undefined;
  const address = textAt(endpoints, "fireedge") ?? isOff;
  return { frontEnd: nameIn(component), address, user: "oneadmin", password };
}

function nameIn(component: JsonObject): string {
  return textAt(component, "urn")?.split("::").at(-1) ?? "";
}

function statefulSetOf(component: JsonObject): Address {
  const namespace = textAt(component, "outputs", "namespace");
  return { apiVersion: "apps/v1", kind: "StatefulSet", name: nameIn(component), namespace };
}
