import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { checkLimits, type DaemonSettings, listOptInDaemons } from "../daemons";
import {
  buildBucketProxyEnv,
  createImage,
  createPackageLoginSecret,
  type ImageSettings,
  type PackageLoginSettings,
  type ProxySettings,
  PullPolicy,
} from "../image";
import type { ContainerAccess, Scope } from "../kubernetes";
import { getIfKnown, mapInput, type Problems } from "../validation";
import type { Amounts } from "./resources";
import {
  architectureLabel,
  getImageArchitecture,
  resolveScheduling,
  type Scheduling,
} from "./scheduling";

type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;

/** UID and GID of oneadmin, as fixed by OpenNebula's packages. */
const oneadminId = 9869;

/** Settings shared by all containers that run the front-end image. */
export interface Runtime extends Pick<ImageSettings, "pullPolicy" | "pullSecrets"> {
  /** Image reference, by digest if the image has one. */
  readonly image: pulumi.Output<string>;
  /** The optional roles that the image needs, such as "oneform". */
  readonly roles: readonly string[];
  readonly scheduling: Scheduling;
  /** CPU architecture of the image. Undefined if it is unknown or the user selects nodes by architecture. */
  readonly architecture: string | undefined;
  readonly containerLimits: Amounts;
  readonly containerRequests: Amounts;
  /** The proxy variables of a container that may connect to a backup bucket. */
  readonly bucketProxyEnv: ContainerAccess["env"];
  /** Name of the Secret that holds `packageLogin`. Undefined without that input. */
  readonly packageLoginSecret?: pulumi.Output<string>;
}

/** Settings that determine the image and where its containers run. */
export interface RuntimeSettings extends DaemonSettings {
  readonly image: ImageSettings;
  readonly scheduling: Scheduling;
  readonly packageLogin: PackageLoginSettings | undefined;
  readonly internetProxy: ProxySettings | undefined;
  readonly clusterDomain: string;
  readonly containerLimits: Amounts;
  readonly containerRequests: Amounts;
}

/** Builds the image or uses an existing one, and returns the settings for its containers. */
export function createRuntime(
  scope: Scope,
  {
    image,
    scheduling,
    containerLimits,
    containerRequests,
    clusterDomain,
    internetProxy: proxy,
    packageLogin: login,
    ...daemons
  }: RuntimeSettings,
  addedRoles: readonly string[] = [],
): Runtime {
  const { pullPolicy, pullSecrets } = image;
  const roles = [...listOptInDaemons(daemons).map(({ name }) => name), ...addedRoles];
  const reference = createImage(scope, image, roles, { proxy, login });
  const architecture = getImageArchitecture(image, scheduling, scope.version);
  return {
    image: reference,
    roles,
    pullPolicy,
    pullSecrets,
    scheduling,
    architecture,
    containerLimits,
    containerRequests,
    bucketProxyEnv: buildBucketProxyEnv(proxy, clusterDomain),
    packageLoginSecret: login && createPackageLoginSecret(scope, login),
  };
}

/** Builds a container that runs one entrypoint command (`role`) of the front-end image. */
export function buildContainerSpec(
  role: string,
  { image, pullPolicy }: { readonly image: pulumi.Input<string> } & Pick<Runtime, "pullPolicy">,
): Container {
  return {
    name: role,
    image,
    imagePullPolicy: pullPolicy,
    args: [role],
    // Lets `kubectl describe` show why a container exited.
    terminationMessagePolicy: "FallbackToLogsOnError",
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"] },
      readOnlyRootFilesystem: true,
    },
  };
}

/** Selects a third-party image. It doesn't inherit "Never", which is meant for a front-end image that no registry has. */
export function selectOtherImage({ pullPolicy }: Runtime, image: pulumi.Input<string>) {
  return {
    image,
    pullPolicy: pullPolicy === PullPolicy.Never ? PullPolicy.IfNotPresent : pullPolicy,
  };
}

/** The fields that all pod specs share. */
export interface BasePodSpec extends Omit<PodSpec, "containers" | "securityContext"> {
  readonly securityContext: k8s.types.input.core.v1.PodSecurityContext;
}

/** Builds the fields that all pods share: the "restricted" Pod Security Standard, pull secrets and scheduling. */
export function buildBasePodSpec(
  runtime: Pick<Runtime, "pullSecrets" | "scheduling" | "architecture">,
): BasePodSpec {
  const { pullSecrets, scheduling, architecture } = runtime;
  return {
    // Disable service links: a Service named "one" would add ONE_* variables, which OpenNebula's tools read.
    enableServiceLinks: false,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: oneadminId,
      runAsGroup: oneadminId,
      fsGroup: oneadminId,
      fsGroupChangePolicy: "OnRootMismatch",
      seccompProfile: { type: "RuntimeDefault" },
    },
    imagePullSecrets:
      getIfKnown(pullSecrets)?.length === 0
        ? undefined
        : mapInput(pullSecrets, (names) => [...new Set(names)].map((name) => ({ name }))),
    ...scheduling,
    // Select nodes with the image's CPU architecture, because the cluster's other nodes can't run the image.
    ...(architecture && {
      nodeSelector: { [architectureLabel]: architecture, ...scheduling.nodeSelector },
    }),
  };
}

/** The inputs that apply to all pods. */
interface WorkloadArgs {
  readonly scheduling?: Scheduling;
  readonly containerLimits?: Amounts;
  readonly containerRequests?: Amounts;
}

/** Resolves the scheduling constraints, and the resources of all containers. */
export function resolveWorkloadArgs(problems: Problems, args: WorkloadArgs) {
  const { containerLimits = {}, containerRequests = {} } = args;
  const scheduling = resolveScheduling(problems, args.scheduling);
  checkLimits(problems, "containerLimits", containerLimits);
  checkLimits(problems, "containerRequests", containerRequests);
  return { scheduling, containerLimits, containerRequests };
}
