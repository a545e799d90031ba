import type { Access } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import type { DeclaredResource, RehearsedStack } from "../../pulumi/desiredState";
import { objectsAt, textAt, textsAt } from "../../util/json";

/** A right that `up` needs. */
export interface Right {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string | undefined;
  /** Undefined for all objects of the kind. */
  readonly name: string | undefined;
  readonly verb: string;
}

// Kinds that the provider also watches while it waits for an object to be ready.
const watchedWith: Readonly<Record<string, readonly [apiVersion: string, kind: string][]>> = {
  Deployment: [
    ["apps/v1", "ReplicaSet"],
    ["v1", "Pod"],
  ],
  Job: [["v1", "Pod"]],
  Service: [["discovery.k8s.io/v1", "EndpointSlice"]],
  StatefulSet: [["v1", "Pod"]],
};

/** Every right that Pulumi's Kubernetes provider needs for a stack. */
export function neededRights({ resources }: RehearsedStack): Right[] {
  const namespaces = resources.map(({ object = {} }) => namespaceOf(object));
  const home = namespaces.find((name) => name !== undefined);
  const all = resources.flatMap((resource) => rightsFor(resource, home));
  return [...new Map(all.map((right) => [JSON.stringify(right), right])).values()];
}

function rightsFor(resource: DeclaredResource, home: string | undefined): Right[] {
  const { type, existing, object = {}, isUnnamed } = resource;
  const [, version = "", className = ""] = type.split(":");
  const apiVersion = version.replace(/^core\//, "");
  const kind = className.replace(/Patch$/, "");
  const namespace = namespaceOf(object) ?? home;
  const name = isUnnamed ? undefined : nameOf(object);
  const rightTo = (verb: string): Right => ({ apiVersion, kind, namespace, name, verb });
  if (existing) return [rightTo("get")];
  const watched = watchedWith[kind] ?? [];
  const kinds = watched.length > 0 ? [[apiVersion, kind] as const, ...watched] : [];
  return [
    // The API server checks `create` without the object's name.
    { ...rightTo("create"), name: undefined },
    // A patch leaves the object in the cluster.
    ...["get", "patch", ...(className === kind ? ["delete"] : [])].map(rightTo),
    ...kinds.flatMap(([version, other]) =>
      ["list", "watch"].map((verb) => ({
        ...{ apiVersion: version, kind: other, namespace, name: undefined, verb },
      })),
    ),
  ];
}

/** The rights that the stack's Roles grant. */
export function givenRights({ resources }: RehearsedStack): Access[] {
  const roles = resources.flatMap(({ object }) =>
    object && /^(Cluster)?Role$/.test(textAt(object, "kind") ?? "") ? [object] : [],
  );
  return roles.flatMap((role) =>
    objectsAt(role, "rules").flatMap((rule) => {
      const names = textsAt(rule, "resourceNames");
      return textsAt(rule, "apiGroups").flatMap((group) =>
        textsAt(rule, "resources").flatMap((resource) =>
          textsAt(rule, "verbs").flatMap((verb) =>
            (names.length === 0 ? [undefined] : names).map((name) => ({
              ...{ verb, group, resource, name, namespace: namespaceOf(role) },
            })),
          ),
        ),
      );
    }),
  );
}
