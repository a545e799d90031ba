import { AsyncResource } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import { fieldManagerOutput, isEngineAttached } from "../pulumiInternals";
import { getArray, getErrorMessage, getString, getValue } from "../util";
import { reserveHookName, unwrapProperties } from "../validation";
import { type Cluster, type ClusterAccess, describeFailure, getApiPath } from "./cluster";

/** Field manager of objects that the Kubernetes provider creates with POST, which it does since 4.29. */
const creator = "pulumi-kubernetes";

/** The kinds that are updated in place and can lose fields. The others are replaced, or only patched. */
const kinds = [
  "Certificate",
  "CronJob",
  "Deployment",
  "HTTPRoute",
  "Ingress",
  "NetworkPolicy",
  "PodDisruptionBudget",
  "Service",
  "StatefulSet",
];

/**
 * Returns a hook that hands the fields of a new object to the provider's server-side apply manager. The provider does this itself
 * at the object's first update, but not in the preview before it. That preview would keep removed fields, and fail where they
 * conflict with new ones: `hostNetwork` with `sysctls`, or `loadBalancerSourceRanges` with another Service type.
 */
export function transferFieldsAfterCreate(
  name: string,
  cluster: ClusterAccess["cluster"],
): pulumi.ResourceHookBinding {
  if (!isEngineAttached()) return {};
  const hook = async ({ type, name: resource, newOutputs }: pulumi.ResourceHookArgs) => {
    // Look the object up by resource type, so that a Patch resource never takes ownership of the whole object's fields.
    const kind = type.split(":").at(-1) ?? "";
    if (!kinds.includes(kind)) return;
    const outputs = await unwrapProperties(newOutputs);
    const client = await cluster();
    if (client === undefined) return;
    await transferFields(client, outputs).catch((error: unknown) =>
      pulumi.log.warn(
        `The field manager of ${kind} ${resource} couldn't be set: ${getErrorMessage(error)}. ` +
          "If the next preview rejects a field that you removed, run `pulumi up --skip-preview`.",
      ),
    );
  };
  const hookName = reserveHookName(`${name}-transfers-fields`);
  return { afterCreate: [new pulumi.ResourceHook(hookName, AsyncResource.bind(hook))] };
}

/** Renames the `managedFields` entry of an object's creation to the apply manager in the provider's outputs. */
export async function transferFields(cluster: Cluster, outputs: unknown): Promise<void> {
  const path = findPath(outputs);
  const manager = getString(outputs, fieldManagerOutput);
  // Nothing to transfer without server-side apply, because the provider then keeps the same field manager.
  if (path === undefined || manager === undefined || manager === creator) return;
  for (let attempt = 1; ; attempt += 1) {
    const read = await cluster.request("GET", path);
    if (read.status !== 200) throw new Error(describeFailure(read));
    const patch = createPatch(read.body, getString(outputs, "metadata", "uid") ?? "", manager);
    if (patch === undefined) return;
    const response = await cluster.request("PATCH", path, patch, "application/json-patch+json");
    if (response.status === 200) return;
    // Retry on 422, which means that a controller has reordered `managedFields` since the JSON patch was built.
    if (response.status !== 422 || attempt === 3) throw new Error(describeFailure(response));
  }
}

function findPath(object: unknown): string | undefined {
  const [kind = "", apiVersion] = ["kind", "apiVersion"].map((key) => getString(object, key));
  const [namespace, name] = ["namespace", "name"].map((key) => getString(object, "metadata", key));
  if (!kinds.includes(kind) || !apiVersion || !namespace || !name) return undefined;
  return getApiPath({ apiVersion, kind, namespace, name });
}

/** Returns the JSON patch for a live object, or undefined if it was replaced or created by server-side apply. */
function createPatch(live: unknown, uid: string, manager: string): object[] | undefined {
  const index = getArray(live, "metadata", "managedFields").findIndex(
    (entry) =>
      getValue(entry, "manager") === creator &&
      getValue(entry, "operation") === "Update" &&
      getValue(entry, "subresource") === undefined,
  );
  if (index < 0 || getString(live, "metadata", "uid") !== uid) return undefined;
  const entry = `/metadata/managedFields/${index}`;
  return [
    { op: "test", path: "/metadata/uid", value: uid },
    { op: "test", path: `${entry}/manager`, value: creator },
    { op: "replace", path: `${entry}/manager`, value: manager },
    { op: "replace", path: `${entry}/operation`, value: "Apply" },
  ];
}
