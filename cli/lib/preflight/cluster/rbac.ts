import type { KubeApi, ResourceAccess } from "../../kubernetes/client";
import { isKind } from "../../kubernetes/kinds";
import { getName, getNamespace, listKnownStrings } from "../../kubernetes/objects";
import type { DesiredResource, DesiredState } from "../../pulumi/desiredState";
import { formatList } from "../../util/format";
import { listKnownItems } from "../../util/serialized";
import { fail, pass, type PreflightContext, type PreflightFinding, warn } from "../check";

const hint = "Ask the cluster administrator for a role with these permissions";

/** Checks the user's RBAC permissions, with one finding for each kind in the stack and one for its Roles. */
export async function checkPermissions(context: PreflightContext): Promise<PreflightFinding[]> {
  const { api, stack } = context;
  const kinds = new Map<string, RequiredPermission[]>();
  for (const permission of listRequiredPermissions(stack)) {
    const kind = `${permission.kind} ${permission.apiVersion}`;
    kinds.set(kind, [...(kinds.get(kind) ?? []), permission]);
  }
  const sorted = [...kinds].sort(([a], [b]) => (a < b ? -1 : 1));
  return Promise.all([
    ...sorted.map(([, permissions]) => checkKind(api, permissions)),
    ...(listGrantedPermissions(stack).length === 0 ? [] : [checkRoles(api, stack)]),
  ]);
}

async function checkKind(
  api: KubeApi,
  permissions: readonly RequiredPermission[],
): Promise<PreflightFinding> {
  const [{ apiVersion, kind } = { apiVersion: "", kind: "" }] = permissions;
  const resource = await api.resource(apiVersion, kind);
  if (resource === undefined) {
    return fail(
      `The cluster doesn't serve ${kind} (${apiVersion}). Upgrade the cluster, or install the CRD.`,
    );
  }
  const { name: plural, namespaced } = resource;
  const group = apiVersion.split("/").slice(0, -1).join();
  const reviewed = permissions.map(({ verb, name, namespace }) => ({
    verb,
    group,
    resource: plural,
    name,
    namespace: namespaced ? namespace : undefined,
  }));
  const denied = await filterDenied(api, reviewed);
  const namespaces = formatUnique(permissions.map(({ namespace }) => namespace ?? "default"));
  const scope = namespaced ? `${kind} in namespace ${namespaces}` : kind;
  return denied.length === 0
    ? pass(`${scope}: ${formatUnique(permissions.map(({ verb }) => verb))}.`)
    : fail(`${scope}: you may not ${formatUnique(denied.map(({ verb }) => verb))}. ${hint}.`);
}

/** Checks the stack's Roles. To grant a permission, the user needs that permission, or `escalate` and `bind`. */
async function checkRoles(
  api: KubeApi,
  stack: PreflightContext["stack"],
): Promise<PreflightFinding> {
  const notHeld = await filterDenied(api, listGrantedPermissions(stack));
  const roles = { group: "rbac.authorization.k8s.io", resource: "roles", name: undefined };
  const needed = notHeld.flatMap(({ namespace }) =>
    ["escalate", "bind"].map((verb) => ({ ...roles, verb, namespace })),
  );
  const limited = (await filterDenied(api, needed)).map(({ namespace }) => namespace);
  const denied = notHeld.filter(({ namespace }) => limited.includes(namespace));
  if (denied.length === 0) return pass("The stack's Roles grant only permissions that you have.");
  const missing = formatUnique(denied.map(({ verb, resource }) => `${verb} ${resource}`));
  return warn(
    `The stack's Roles grant permissions that you don't have (${missing}), so the API server will reject them. ${hint}, or with escalate and bind on roles.`,
  );
}

async function filterDenied<T extends ResourceAccess>(
  api: KubeApi,
  permissions: readonly T[],
): Promise<T[]> {
  const isAllowed = await Promise.all(permissions.map((permission) => api.isAllowed(permission)));
  return permissions.filter((_, i) => isAllowed[i] !== true);
}

function formatUnique(names: readonly string[]): string {
  return formatList([...new Set(names)]);
}

/** An RBAC permission that `up` needs. */
export interface RequiredPermission {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string | undefined;
  /** Name of the object, or undefined if the permission is needed for all objects of the kind. */
  readonly name: string | undefined;
  readonly verb: string;
}

// The kinds that the provider also watches while it waits for an object to become ready.
const watchedKinds: Readonly<Record<string, readonly [apiVersion: string, kind: string][]>> = {
  Deployment: [
    ["apps/v1", "ReplicaSet"],
    ["v1", "Pod"],
  ],
  Job: [["v1", "Pod"]],
  Service: [["discovery.k8s.io/v1", "EndpointSlice"]],
  StatefulSet: [["v1", "Pod"]],
};

/** Lists the permissions that Pulumi's Kubernetes provider needs to deploy a stack. */
export function listRequiredPermissions({ resources }: DesiredState): RequiredPermission[] {
  const namespaces = resources.map(({ object = {} }) => getNamespace(object));
  const defaultNamespace = namespaces.find((name) => name !== undefined);
  const all = resources.flatMap((resource) => listResourcePermissions(resource, defaultNamespace));
  return [...new Map(all.map((permission) => [JSON.stringify(permission), permission])).values()];
}

function listResourcePermissions(
  resource: DesiredResource,
  defaultNamespace?: string,
): RequiredPermission[] {
  const { type, existing, object = {}, isUnnamed } = resource;
  const [, version = "", className = ""] = type.split(":");
  const apiVersion = version.replace(/^core\//, "");
  const kind = className.replace(/Patch$/, "");
  const namespace = getNamespace(object) ?? defaultNamespace;
  const name = isUnnamed ? undefined : getName(object);
  const target = { apiVersion, kind, namespace, name };
  const toPermission = (verb: string): RequiredPermission => ({ ...target, verb });
  if (existing) return [toPermission("get")];
  const watched = watchedKinds[kind] ?? [];
  const kinds = watched.length > 0 ? [[apiVersion, kind] as const, ...watched] : [];
  return [
    // The API server authorizes `create` without the object's name.
    { ...toPermission("create"), name: undefined },
    // Patch resources need no `delete` permission, because deleting one leaves the object in place.
    ...["get", "patch", ...(className === kind ? ["delete"] : [])].map(toPermission),
    ...kinds.flatMap(([apiVersion, kind]) =>
      ["list", "watch"].map((verb) => ({ apiVersion, kind, namespace, name: undefined, verb })),
    ),
  ];
}

export function listGrantedPermissions({ resources }: DesiredState): ResourceAccess[] {
  const roles = resources.flatMap(({ object }) =>
    isKind(object, "Role") || isKind(object, "ClusterRole") ? [object] : [],
  );
  return roles.flatMap((role) =>
    listKnownItems(role.rules).flatMap((rule) => {
      const names = listKnownStrings(rule.resourceNames);
      return listKnownStrings(rule.apiGroups).flatMap((group) =>
        listKnownStrings(rule.resources).flatMap((resource) =>
          listKnownStrings(rule.verbs).flatMap((verb) =>
            (names.length === 0 ? [undefined] : names).map((name) => ({
              verb,
              group,
              resource,
              name,
              namespace: getNamespace(role),
            })),
          ),
        ),
      );
    }),
  );
}
