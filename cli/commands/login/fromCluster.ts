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

/** Logins to a stack's front-ends as the cluster has them, whatever Pulumi's state says. */
export async function runningLogins(options: Options, tools: Tools): Promise<Logins> {
  const { stack, cluster } = await openStack(options, tools);
  const declared = frontEndsOf(stack).map(addressOf);
  const found = await Promise.all(declared.map((one) => cluster.api.find(one)));
  const running = found.filter((one) => one !== undefined);
  if (running.length === 0) throw await missing(options.stack, declared, cluster);
  const logins = running.map((one) =>
    loginTo(cluster.api, one, stack.sunstones?.[nameOf(one) ?? ""]),
  );
  return {
    logins: await Promise.all(logins),
    statefulSets: running.map(addressOf),
    connect: () => Promise.resolve(cluster.api),
  };
}

async function loginTo(
  api: Api,
  statefulSet: JsonObject,
  sunstone: string | undefined,
): Promise<Login> {
  const service = { ...addressOf(statefulSet), apiVersion: "v1", kind: "Service" };
  const [balancer] = addressesOf((await api.find(service)) ?? {});
  return {
    frontEnd: service.name,
    address:
      sunstone === undefined
        ? isOff
        : (withBalancer(sunstone, balancer) ?? "has no address of the load balancer yet"),
    user: "oneadmin",
    password: await passwordOf(api, statefulSet),
  };
}

async function missing(
  stack: string,
  declared: readonly Address[],
  { api, name }: Cluster,
): Promise<Error> {
  const sought = declared.map(placeOf);
  // Not everybody may look into each namespace.
  const all = await api.list("apps/v1", "StatefulSet").catch(() => []);
  const [other, ...more] = all.filter(isFrontEnd).map((one) => placeOf(addressOf(one)));
  const what = `${enumeratedBriefly(sought) || "none is declared"}, ${name}`;
  const problem = `Stack "${stack}" has no front-end yet (${what})`;
  if (other === undefined) return new Error(`${problem}; deploy it with ${commandName} up.`);
  const others = more.length === 0 ? `${other} runs` : `${enumeratedBriefly([other, ...more])} run`;
  return new Error(`${problem}. But ${others} there: choose its stack with --stack.`);
}

function placeOf({ name, namespace = "default" }: Address): string {
  return `${name} in namespace ${namespace}`;
}
