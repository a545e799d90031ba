import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ReplicationSettings } from "../../backupReplication";
import {
  buildAutonamedMetadata,
  buildMount,
  buildRule,
  buildSecretVolume,
  createSecret,
  createServiceAccount,
  eventsRule,
  getCommonLabels,
  getUserAnnotations,
  type Scope,
} from "../../kubernetes";
import { buildSshClient, type FrontEnd, type SshServer } from "../../pod";
import { withSubdirectory } from "../../repository";
import { concatInputs } from "../../validation";
import {
  applyContainerResources,
  buildBasePodSpec,
  buildContainerSpec,
  type Runtime,
} from "../../workload";
import { buildRecoveryPlan, type FailoverSettings } from "./settings";

const component = "recovery";

/** Time after which the pod is evicted from an unresponsive node. The Kubernetes default is 5 minutes. */
const evictionSeconds = 10;

/**
 * Creates the Deployment that makes the front-end watch its hypervisors for VM failover. Only this pod has the fencing
 * credentials, so changing them restarts nothing else.
 */
export function createRecovery(
  scope: Scope,
  runtime: Runtime,
  {
    recovery,
    hypervisors,
    vmBackup,
  }: FailoverSettings & { readonly vmBackup?: { readonly copy?: ReplicationSettings } },
  frontEnd: SshServer & Pick<FrontEnd, "statefulSet">,
): void {
  if (recovery === undefined) return;
  const resource = `${scope.name}-recovery`;
  const metadata = buildAutonamedMetadata(scope, component);
  const s3 = vmBackup?.copy?.s3;
  const data = {
    "recovery.json": buildRecoveryPlan(recovery, hypervisors),
    // A second site announces its takeover in this bucket, and the pod checks for that before it restarts VMs.
    ...(s3 && {
      "notice.json": pulumi.secret(
        pulumi.jsonStringify({ copy: withSubdirectory({ s3 }, "machines") }),
      ),
    }),
  };
  const plan = createSecret(scope, resource, data, component);
  // The watcher records host failures as Events on the front-end's StatefulSet.
  const rules = [
    eventsRule,
    buildRule("statefulsets.apps", ["get"], frontEnd.statefulSet.metadata.name),
  ];
  const account = createServiceAccount(scope, resource, metadata, rules);
  const labels = getCommonLabels(scope, component);
  const matchLabels = {
    "app.kubernetes.io/instance": scope.name,
    "app.kubernetes.io/component": component,
  };
  const spec = {
    replicas: 1,
    // Use RollingUpdate, because Recreate would wait forever for a pod on a failed node. A lock in the front-end keeps
    // two pods from watching the hosts at once.
    strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
    selector: { matchLabels },
    template: {
      metadata: { labels, ...getUserAnnotations(scope) },
      spec: buildPodSpec(scope, runtime, frontEnd, { plan, account }),
    },
  };
  new k8s.apps.v1.Deployment(resource, { metadata, spec }, scope.opts);
}

function buildPodSpec(
  scope: Scope,
  runtime: Runtime,
  frontEnd: SshServer,
  { plan, account }: { plan: pulumi.Input<string>; account: pulumi.Input<string> },
): k8s.types.input.core.v1.PodSpec {
  const { tolerations = [] } = runtime.scheduling;
  const evictionTolerations = ["not-ready", "unreachable"].map((state) => ({
    key: `node.kubernetes.io/${state}`,
    operator: "Exists",
    effect: "NoExecute",
    tolerationSeconds: evictionSeconds,
  }));
  const { env, volumes, volumeMounts } = buildSshClient(scope, frontEnd, {
    result: "",
    volumes: [buildSecretVolume("plan", plan)],
    volumeMounts: [buildMount("plan", "recovery")],
  });
  const container = {
    ...buildContainerSpec("recovery-watch", runtime),
    env,
    resources: { requests: { cpu: "10m", memory: "32Mi" } },
    volumeMounts,
  };
  return {
    ...buildBasePodSpec(runtime),
    tolerations: concatInputs(tolerations, evictionTolerations),
    serviceAccountName: account,
    terminationGracePeriodSeconds: 5,
    containers: applyContainerResources(runtime, [container]),
    volumes,
  };
}
