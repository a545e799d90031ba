import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  basePodSpec,
  containerSpec,
  frontEndAffinity,
  limited,
  proxyVariables,
  type Runtime,
} from "../image";
import { claimVolume, type Scope } from "../kubernetes";
import { claimSuffix } from "../storage";
import type { NeedSettings, Search } from "./requiredObjects";

type Container = k8s.types.input.core.v1.Container;

/** Settings that decide what a new pod needs. */
export interface TestPodSettings extends NeedSettings {
  /** Pulling a large image takes as long here as in the front-end's own pod. */
  readonly startTimeoutSeconds: number;
  readonly replicas: number;
  readonly storage: ExistingClaim & { readonly datastores?: ExistingClaim };
  readonly image: { readonly build?: object };
  readonly internetProxy?: Parameters<typeof proxyVariables>[0];
  readonly backup?: AccountOwner;
  readonly restore?: AccountOwner & { readonly repository: { readonly volume?: ExistingClaim } };
  readonly database?: object | { readonly bundled: { readonly reference: pulumi.Input<string> } };
}

interface ExistingClaim {
  readonly existingClaim?: pulumi.Input<string>;
}

interface AccountOwner {
  readonly repository: {
    readonly s3?: { readonly existingServiceAccount?: pulumi.Input<string> };
  };
}

/** The pod that tries what new ones need. */
export function trialSpec(
  scope: Scope,
  runtime: Runtime,
  settings: TestPodSettings,
  search: Search,
): k8s.types.input.core.v1.PodSpec {
  return {
    ...basePodSpec(runtime),
    // The next pod then finds its image on that node.
    affinity: frontEndAffinity(scope, runtime),
    // The pod doesn't go on trying for ever.
    activeDeadlineSeconds: settings.startTimeoutSeconds + 60,
    automountServiceAccountToken: false,
    restartPolicy: "Never",
    containers: containersFor(runtime, settings, search),
    volumes: [...search.volumes, ...listSharedVolumes(scope, settings)],
  };
}

/**
 * Lists the volume that all replicas share, so that it is bound before they are scheduled. While a PVC with
 * `WaitForFirstConsumer` is being provisioned, the scheduler puts every pod that uses it on the first pod's node.
 */
function listSharedVolumes(
  { name }: Scope,
  { replicas, storage: { datastores } }: TestPodSettings,
): k8s.types.input.core.v1.Volume[] {
  if (replicas === 1 || datastores === undefined || datastores.existingClaim !== undefined) {
    return [];
  }
  return [claimVolume("datastores", `${name}${claimSuffix.datastores}`)];
}

/** The containers of the pod: one for each image. */
function containersFor(
  runtime: Runtime,
  settings: TestPodSettings,
  { command, args, env: more = [], volumeMounts }: Search,
): Container[] {
  // The pod has limits only if the other pods have. So a quota that asks for limits refuses it at once, and the cluster
  // names the cause.
  const resources = { requests: { cpu: "10m", memory: "16Mi" } };
  const { database, storage, restore } = settings;
  const volumes = [storage, storage.datastores, restore?.repository.volume];
  const claims = volumes.flatMap(({ existingClaim } = {}) => existingClaim ?? []);
  // By this proxy, the front-end's pod gets the migrators.
  const { internetProxy } = settings;
  const variables = {
    ...Object.fromEntries(claims.map((value, index) => [`CLAIM_${index}`, value])),
    ...(internetProxy && proxyVariables(internetProxy, "localhost,127.0.0.1")),
  };
  const env = [...Object.entries(variables).map(([name, value]) => ({ name, value })), ...more];
  const containers = [
    { ...containerSpec("front-end", runtime), command, args, env, resources, volumeMounts },
  ];
  if (database !== undefined && "bundled" in database) {
    const image = { ...runtime, image: pulumi.output(database.bundled.reference) };
    const container = { ...containerSpec("database", image), command: ["true"], args: [], env: [] };
    containers.push({ ...container, resources, volumeMounts: [] });
  }
  return limited(runtime, containers);
}
