import { CodedError } from "../../../components/util";
import { commandName } from "../../lib/args/parse";
import { withBalancer } from "../../lib/evaluate/resources/placeholders";
import { passwordOf } from "../../lib/frontend/adminPassword";
import { type Address, addressOf, type Api } from "../../lib/kubernetes/client";
import { addressesOf, isFrontEnd } from "../../lib/kubernetes/frontEndLabels";
import { nameOf } from "../../lib/kubernetes/objectMeta";
import type { Tools } from "../../lib/pulumi/commandContext";
import { frontEndsOf } from "../../lib/pulumi/desiredState";
import { type Cluster, openStack } from "../../lib/pulumi/openStack";
import type { Options } from "../../lib/pulumi/stackOptions";
import type { JsonObject } from "../../lib/util/json";
import { enumeratedBriefly } from "../../lib/util/text";
import { isOff, type Login, type Logins } from "./fromState";

/** Reads the logins of a stack's front-ends from the cluster, independently of the Pulumi state. */
export async function runningLogins(options: Options, tools: Tools): Promise<Logins> {
  const { stack, cluster } = await openStack(options, tools);
  const declared = frontEndsOf(stack).map(addressOf);
  const found = await Promise.all(declared.map((ref) => cluster.api.find(ref)));
  const running = found.filter((statefulSet) => statefulSet !== undefined);
  if (running.length === 0) throw await createNotDeployedError(options.stack, declared, cluster);
  const logins = running.map((statefulSet) =>
    readLogin(cluster.api, statefulSet, stack.sunstones?.[nameOf(statefulSet) ?? ""]),
  );
  return {
    logins: await Promise.all(logins),
    statefulSets: running.map(addressOf),
    connect: () => Promise.resolve(cluster.api),
  };
}

async function readLogin(api: Api, statefulSet: JsonObject, sunstone?: string): Promise<Login> {
  const service = { ...addressOf(statefulSet), apiVersion: "v1", kind: "Service" };
  const [loadBalancer] = addressesOf((await api.find(service)) ?? {});
  const url = sunstone === undefined ? isOff : withBalancer(sunstone, loadBalancer);
  const address = url ?? "has no load balancer address yet";
  const password = await passwordOf(api, statefulSet);
  return { frontEnd: service.name, address, user: "oneadmin", password };
}

async function createNotDeployedError(
  stack: string,
  declared: readonly Address[],
  { api, name }: Cluster,
): Promise<Error> {
  const sought = declared.map(formatRef);
  // The user may not be allowed to list StatefulSets in all namespaces.
  const all = await api.list("apps/v1", "StatefulSet").catch(() => []);
  const others = all.filter(isFrontEnd).map(addressOf).map(formatRef);
  const expected = `${enumeratedBriefly(sought) || "none is declared"}, ${name}`;
  const hint =
    others.length === 0
      ? `Deploy it with ${commandName} up.`
      : `The cluster runs ${enumeratedBriefly(others)}. Select the matching stack with --stack.`;
  const message = `Stack "${stack}" has no deployed front-end (${expected}). ${hint}`;
  return new CodedError("NotDeployed", message);
}

function formatRef({ name, namespace = "default" }: Address): string {
  return `${name} in namespace ${namespace}`;
}
