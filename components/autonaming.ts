import * as pulumi from "@pulumi/pulumi";
import { CodedError } from "./util";

interface Rule {
  readonly mode?: string;
  readonly pattern?: string;
}

/** The setting `pulumi:autonaming`. */
interface Autonaming extends Rule {
  readonly providers?: Record<string, Rule & { readonly resources?: Record<string, Rule> }>;
}

/** The types of the objects that need another name at each replacement. */
const autonamedTypes = [
  "batch/v1:Job",
  "core/v1:ConfigMap",
  "core/v1:Pod",
  "core/v1:Secret",
  "core/v1:ServiceAccount",
  "rbac.authorization.k8s.io/v1:Role",
  "rbac.authorization.k8s.io/v1:RoleBinding",
].map((type) => `kubernetes:${type}`);

/**
 * Rejects a stack in which a replaced object keeps its name. Pulumi then deletes the object first, and with it the
 * StatefulSet that mounts it, before any guard has run.
 */
export function requireRandomNames(name: string): void {
  const setting = new pulumi.Config("pulumi").getObject<Autonaming>("autonaming");
  const provider = setting?.providers?.["kubernetes"];
  const isRandom = (type: string): boolean => {
    const rules = [provider?.resources?.[type], provider, setting];
    const { mode = "default", pattern } = rules.find((rule) => rule?.mode ?? rule?.pattern) ?? {};
    return pattern === undefined
      ? mode === "default"
      : /\$\{(hex|alphanum|string|num|uuid)\b/.test(pattern);
  };
  if (autonamedTypes.every(isRandom)) return;
  throw new CodedError(
    "AutonamingNotSupported",
    `OpenNebula "${name}" needs random suffixes for its Kubernetes objects, but pulumi:autonaming omits them, so an update could delete the running front-end. ` +
      "Add `providers: { kubernetes: { mode: default } }` to that setting, or use a pattern with a random part such as ${hex(8)}.",
  );
}
