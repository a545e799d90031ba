import type { Access, Api } from "../../kubernetes/client";
import { enumerated } from "../../util/text";
import type { Subject } from "../context";
import { ok, fails, warning, type Finding } from "../result";
import { givenRights, neededRights, type Right } from "./requiredPermissions";

const advice = "ask the cluster's administrator for a role that has them";

/** Checks the user's rights: one finding for each kind in the stack, and one for its Roles. */
export async function accessFindings({ api, stack }: Subject): Promise<Finding[]> {
  const kinds = new Map<string, Right[]>();
  for (const right of neededRights(stack)) {
    const kind = `${right.kind} ${right.apiVersion}`;
    kinds.set(kind, [...(kinds.get(kind) ?? []), right]);
  }
  const sorted = [...kinds].sort(([a], [b]) => (a < b ? -1 : 1));
  return Promise.all([
    ...sorted.map(([, rights]) => kindFinding(api, rights)),
    ...(givenRights(stack).length === 0 ? [] : [roleFinding(api, stack)]),
  ]);
}

async function kindFinding(api: Api, rights: readonly Right[]): Promise<Finding> {
  const [{ apiVersion, kind } = { apiVersion: "", kind: "" }] = rights;
  const resource = await api.resource(apiVersion, kind);
  if (resource === undefined) {
    return fails(
      `the cluster has no ${kind} of ${apiVersion}; upgrade it, or install what provides it.`,
    );
  }
  const { name: plural, namespaced } = resource;
  const group = apiVersion.split("/").slice(0, -1).join();
  const reviewed = rights.map(({ verb, name, namespace }) => ({
    ...{ verb, group, resource: plural, name },
    namespace: namespaced ? namespace : undefined,
  }));
  const denied = await deniedOf(api, reviewed);
  const namespaces = distinct(rights.map(({ namespace }) => namespace ?? "default"));
  const where = namespaced ? `${kind} in namespace ${namespaces}` : kind;
  return denied.length === 0
    ? ok(`${where}: ${distinct(rights.map(({ verb }) => verb))}.`)
    : fails(`${where}: this user may not ${distinct(denied.map(({ verb }) => verb))}; ${advice}.`);
}

/** Kubernetes lets users grant only the rights that they have, unless they may escalate and bind. */
async function roleFinding(api: Api, stack: Subject["stack"]): Promise<Finding> {
  const given = await deniedOf(api, givenRights(stack));
  const roles = { group: "rbac.authorization.k8s.io", resource: "roles", name: undefined };
  const needed = given.flatMap(({ namespace }) =>
    ["escalate", "bind"].map((verb) => ({ ...roles, verb, namespace })),
  );
  const limited = (await deniedOf(api, needed)).map(({ namespace }) => namespace);
  const denied = given.filter(({ namespace }) => limited.includes(namespace));
  if (denied.length === 0) return ok("Roles of the stack grant only rights that this user has.");
  const missing = distinct(denied.map(({ verb, resource }) => `${verb} ${resource}`));
  return warning(
    `Roles of the stack grant rights that this user doesn't have (${missing}), so the API server will refuse them; ${advice}, or that may escalate and bind roles.`,
  );
}

/** Rights that the user lacks. */
async function deniedOf<T extends Access>(api: Api, rights: readonly T[]): Promise<T[]> {
  const isAllowed = await Promise.all(rights.map((right) => api.isAllowed(right)));
  return rights.filter((_, i) => isAllowed[i] !== true);
}

function distinct(texts: readonly string[]): string {
  return enumerated([...new Set(texts)]);
}
