import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { basePodSpec, containerSpec, limited, type Runtime } from "../../image";
import {
  annotationsOf,
  autonamedMetadata,
  commonLabels,
  createAccount,
  createSecret,
  type Scope,
  secretVolume,
} from "../../kubernetes";
import { sshClientEnvironment, sshClientMounts, sshClientVolumes } from "../../pod";
import type { EnrolledFrontEnd } from "../enrolmentJob";
import { type RecoveredSettings, recoveryPlan } from "./settings";

const component = "recovery";
const planMount = { name: "plan", mountPath: "/etc/opennebula/recovery", readOnly: true };

/** Seconds after which the pod leaves a node that is silent. Kubernetes waits for five minutes by default. */
const leavesAfter = 10;

type Watched = Pick<EnrolledFrontEnd, "network" | "configuration" | "statefulSet">;

/**
 * Creates the pod that has the front-end watch its hypervisors. It alone has the passwords of their power controls, so that a
 * change of them restarts nothing else.
 */
export function createRecovery(
  scope: Scope,
  runtime: Runtime,
  { recovery, hypervisors }: RecoveredSettings,
  frontEnd: Watched,
): void {
  if (recovery === undefined) return;
  const resource = `${scope.name}-recovery`;
  const metadata = autonamedMetadata(scope, component);
  const data = { "recovery.json": recoveryPlan(recovery, hypervisors) };
  const plan = createSecret(scope, resource, data, component);
  const account = createReporter(scope, resource, frontEnd.statefulSet.metadata.name);
  const labels = commonLabels(scope, component);
  const matchLabels = {
    "app.kubernetes.io/instance": scope.name,
    "app.kubernetes.io/component": component,
  };
  const spec = {
    replicas: 1,
    // The pod of a lost node ends only when the node is back, and a new one mustn't wait for that. Two don't watch at the same time:
    // docker/caretaker/recovery/task.rb has a lock.
    strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
    selector: { matchLabels },
    template: {
      metadata: { labels, ...annotationsOf(scope) },
      spec: podSpec(scope, runtime, frontEnd, { plan, account }),
    },
  };
  new k8s.apps.v1.Deployment(resource, { metadata, spec }, scope.opts);
}

// Events of the front-end tell what happened to a host.
function createReporter(
  scope: Scope,
  resource: string,
  statefulSet: pulumi.Input<string>,
): pulumi.Output<string> {
  return createAccount(scope, resource, autonamedMetadata(scope, component), [
    { apiGroups: [""], resources: ["events"], verbs: ["create"] },
    {
      apiGroups: ["apps"],
      resources: ["statefulsets"],
      resourceNames: [statefulSet],
      verbs: ["get"],
    },
  ]);
}

function podSpec(
  scope: Scope,
  runtime: Runtime,
  { network, configuration }: Watched,
  { plan, account }: { plan: pulumi.Input<string>; account: pulumi.Input<string> },
): k8s.types.input.core.v1.PodSpec {
  const { tolerations = [] } = runtime.scheduling;
  const leaving = ["not-ready", "unreachable"].map((state) => ({
    key: `node.kubernetes.io/${state}`,
    operator: "Exists",
    effect: "NoExecute",
    tolerationSeconds: leavesAfter,
  }));
  const container = {
    ...containerSpec("recovery-watch", runtime),
    env: sshClientEnvironment(scope, network, ""),
    resources: { requests: { cpu: "10m", memory: "32Mi" } },
    volumeMounts: [...sshClientMounts, planMount],
  };
  return {
    ...basePodSpec(runtime),
    tolerations: [...tolerations, ...leaving],
    serviceAccountName: account,
    terminationGracePeriodSeconds: 5,
    containers: limited(runtime, [container]),
    volumes: [...sshClientVolumes(configuration), secretVolume(planMount.name, plan)],
  };
}
