import * as pulumi from "@pulumi/pulumi";
import { awaitKnownString, isEngineAttached } from "../pulumiInternals";
import { getString } from "../util";
import { type Cluster, type ClusterAccess, getObjectPath } from "./cluster";

/** Variable that forces Jobs instead of bare pods, for a policy that the component can't detect. */
export const noBarePodsVariable = "OPENNEBULA_NO_BARE_PODS";

/** Returns false if a cluster policy rejects pods without a controller. Synchronous if no engine is attached. */
export function checkBarePods(
  cluster: ClusterAccess["cluster"],
  namespace: pulumi.Input<string>,
): boolean | Promise<boolean> {
  if (process.env[noBarePodsVariable] === "true") return false;
  if (!isEngineAttached()) return true;
  return cluster().then(
    async (client) =>
      !client || !(await rejectsBarePods(client, await awaitKnownString(namespace))),
  );
}

/** Calls `create` once it is known whether the cluster allows pods without a controller, and returns its resources. */
export function createBarePodOrJob(
  { acceptsBarePods }: { readonly acceptsBarePods: boolean | Promise<boolean> },
  create: (acceptsBarePods: boolean) => pulumi.Resource[],
): (pulumi.Resource | pulumi.Output<pulumi.Resource[]>)[] {
  if (typeof acceptsBarePods === "boolean") return create(acceptsBarePods);
  // Use `then`, not `apply`: a promise also settles in a preview, so the preview shows the resources.
  return [pulumi.output(acceptsBarePods.then(create))];
}

/** Returns true if an error comes from an admission webhook, a ValidatingAdmissionPolicy or OpenShift's SCCs. */
export function isPolicyRejection(error: string): boolean {
  return /denied (the )?request|security context constraint/.test(error);
}

/** Returns true if an admission error requires pods to have a controller, like Kyverno's "prevent-bare-pods". */
export function isBarePodRejection(error: string): boolean {
  return isPolicyRejection(error) && /\b(bare|naked)[ -]pods?\b|ownerReferences/i.test(error);
}

/** Uses server-side dry runs to detect whether a namespace rejects pods without a controller. */
export async function rejectsBarePods(
  cluster: Cluster,
  targetNamespace = "default",
): Promise<boolean> {
  // If the namespace doesn't exist yet, test in "default", where cluster-wide policies also apply.
  const { status } = await cluster.find("Namespace", targetNamespace);
  const namespace = status === "missing" ? "default" : targetNamespace;
  const bare = await dryRunPod(cluster, namespace, {});
  if (!isPolicyRejection(bare.message)) return false;
  if (isBarePodRejection(bare.message)) return true;
  return (await dryRunPod(cluster, namespace, { ownerReferences: [sampleOwner] })).isAccepted;
}

async function dryRunPod(cluster: Cluster, namespace: string, metadata: object) {
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...metadata, generateName: "opennebula-preflight-" },
    spec: samplePodSpec,
  };
  const path = `${getObjectPath("Pod", undefined, namespace)}?dryRun=All`;
  const response = await cluster.request("POST", path, pod).catch(() => undefined);
  return {
    isAccepted: response !== undefined && response.status < 300,
    message: getString(response?.body, "message") ?? "",
  };
}

const sampleOwner = {
  apiVersion: "batch/v1",
  kind: "Job",
  controller: true,
  name: "opennebula",
  uid: "00000000-0000-4000-8000-000000000000",
};

const resources = { cpu: "10m", memory: "16Mi" };

/** Spec of a dry-run pod that satisfies common admission policies, so that only its lack of a controller can fail. */
const samplePodSpec = {
  securityContext: {
    runAsNonRoot: true,
    runAsUser: 9869,
    seccompProfile: { type: "RuntimeDefault" },
  },
  containers: [
    {
      name: "opennebula",
      image: "registry.k8s.io/pause:3.10",
      resources: { requests: resources, limits: resources },
      securityContext: {
        allowPrivilegeEscalation: false,
        capabilities: { drop: ["ALL"] },
        readOnlyRootFilesystem: true,
      },
    },
  ],
};
