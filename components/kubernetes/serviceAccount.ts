import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Scope } from "./scope";

/** Makes an account with these permissions, or gives them to an existing one; returns its name. */
export function createAccount(
  { opts }: Pick<Scope, "opts">,
  name: string,
  metadata: k8s.types.input.meta.v1.ObjectMeta,
  rules: k8s.types.input.rbac.v1.PolicyRule[],
  existing?: pulumi.Input<string>,
): pulumi.Output<string> {
  const account =
    existing ?? new k8s.core.v1.ServiceAccount(name, { metadata }, opts).metadata.name;
  const role = new k8s.rbac.v1.Role(name, { metadata, rules }, opts);
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: role.metadata.name };
  const subjects = [{ kind: "ServiceAccount", name: account }];
  // Each account gets a resource of its own: if another takes over, the former one keeps its rights until its pods have
  // ended.
  const resource = existing === undefined ? name : `${name}-existing`;
  const named = metadata.name === undefined ? metadata : { ...metadata, name: resource };
  const binding = new k8s.rbac.v1.RoleBinding(
    resource,
    { metadata: named, roleRef, subjects },
    opts,
  );
  // Pods of the account need its rights until they have ended, so the account waits for the binding.
  return pulumi.all([account, binding.metadata.name]).apply(([own]) => own);
}

/**
 * Makes an account that may only write one ConfigMap and events of the front-end, or gives an existing one these
 * permissions; returns its name.
 */
export function createResultAccount(
  scope: Pick<Scope, "opts">,
  name: string,
  metadata: k8s.types.input.meta.v1.ObjectMeta,
  result: pulumi.Input<string>,
  frontEnd: pulumi.Input<string>,
  existing?: pulumi.Input<string>,
): pulumi.Output<string> {
  const rules = [
    {
      apiGroups: [""],
      resources: ["configmaps"],
      resourceNames: [result],
      verbs: ["get", "patch"],
    },
    { apiGroups: [""], resources: ["events"], verbs: ["create"] },
    { apiGroups: ["apps"], resources: ["statefulsets"], resourceNames: [frontEnd], verbs: ["get"] },
  ];
  return createAccount(scope, name, metadata, rules, existing);
}
