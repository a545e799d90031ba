import { isAtLeast } from "../../../components/util";
import { roomFindings } from "../../lib/preflight/cluster/capacity";
import { namespaceFindings } from "../../lib/preflight/cluster/namespace";
import { limitFindings } from "../../lib/preflight/cluster/quotas";
import { accessFindings } from "../../lib/preflight/cluster/rbac";
import { checkAvailability } from "../../lib/preflight/cluster/replicas";
import { storageFindings } from "../../lib/preflight/cluster/storage";
import type { Subject } from "../../lib/preflight/context";
import { askDocker } from "../../lib/preflight/dockerEngine";
import { deliveryFindings } from "../../lib/preflight/images";
import { certificateFindings } from "../../lib/preflight/network/certificates";
import { edgeFindings } from "../../lib/preflight/network/ingress";
import { issuerFindings } from "../../lib/preflight/network/issuers";
import { ldapFindings } from "../../lib/preflight/network/ldap";
import { balancerFindings } from "../../lib/preflight/network/loadBalancer";
import { closedFindings } from "../../lib/preflight/network/networkPolicies";
import { sshFindings, sysctlFindings } from "../../lib/preflight/network/sshPort";
import { engineFinding, stateFinding } from "../../lib/preflight/pulumi";
import { imageFinding, pushFindings } from "../../lib/preflight/registry";
import {
  about,
  fails,
  type Finding,
  ok,
  type TitledFinding,
  warning,
} from "../../lib/preflight/result";
import type { Place } from "../../lib/pulumi/cli/runner";
import type { Tools } from "../../lib/pulumi/commandContext";
import { objectsOf, type RehearsedStack } from "../../lib/pulumi/desiredState";
import { backendOf, openCluster } from "../../lib/pulumi/openStack";
import type { Options as StackOptions } from "../../lib/pulumi/stackOptions";
import type { Backend } from "../../lib/pulumi/state/backend";
import { errorText } from "../../lib/util/errors";
import { objectsAt, textAt } from "../../lib/util/json";

type ClusterCheck = (context: Subject) => Finding[] | Promise<Finding[]>;

const clusterChecks: readonly (readonly [subject: string, check: ClusterCheck])[] = [
  ["Load balancer", balancerFindings],
  ["Load balancer", sshFindings],
  ["Sysctl", sysctlFindings],
  ["Storage", storageFindings],
  ["Room", roomFindings],
  ["Availability", checkAvailability],
  ["Namespace", namespaceFindings],
  ["Namespace", closedFindings],
  ["Limits", limitFindings],
  ["Certificates", issuerFindings],
  ["Certificates", certificateFindings],
  ["Sunstone", edgeFindings],
  ["Rights", accessFindings],
];

interface DoctorOptions extends StackOptions {
  /** Also test the running front-end's connections to its LDAP servers. */
  readonly ldap?: boolean;
}

/** Runs all preflight checks for a stack, without changing anything. */
export async function diagnosis(options: DoctorOptions, context: Tools): Promise<TitledFinding[]> {
  const { pulumi, place: execOptions } = context;
  const backend = backendOf(options, context);
  const [engine, state, stack] = await Promise.all([
    engineFinding(pulumi, execOptions, options.requiredEngine),
    stateFinding(backend),
    context.rehearse(options),
  ]);
  const [images, cluster] = await Promise.all([
    checkImages(stack, await getDockerEnvironment(backend, execOptions)),
    checkCluster(options, stack, backend, context),
  ]);
  return [...about("Engine", engine), ...about("State", state), ...images, ...cluster];
}

/** Returns the Docker provider's environment during an update. The `docker:host` setting overrides DOCKER_HOST. */
async function getDockerEnvironment(
  backend: Promise<Backend | undefined>,
  execOptions: Place,
): Promise<NodeJS.ProcessEnv> {
  const found = await backend.catch(() => undefined);
  const { env, values } = found?.configuration ?? { env: execOptions.env, values: {} };
  const host = textAt(values, "docker:host", "value");
  return host === undefined ? env : { ...env, DOCKER_HOST: host };
}

async function checkImages(
  { images, resources }: RehearsedStack,
  env: NodeJS.ProcessEnv,
): Promise<TitledFinding[]> {
  const { finding, insecure } = await askDocker(images, env);
  const pushed = await pushFindings(images, insecure, env);
  const containers = objectsOf({ resources }, "StatefulSet").flatMap((statefulSet) =>
    objectsAt(statefulSet, "spec", "template", "spec", "containers"),
  );
  const existing = new Set(containers.flatMap((container) => textAt(container, "image") ?? []));
  for (const { name } of images) existing.delete(name);
  const found = await Promise.all([...existing].map((image) => imageFinding(image, env)));
  return [...about("Docker", finding), ...about("Registry", ...pushed, ...found)];
}

async function checkCluster(
  options: DoctorOptions,
  stack: RehearsedStack,
  backend: Promise<Backend | undefined>,
  context: Tools,
): Promise<TitledFinding[]> {
  const cluster = await openCluster(options, stack, backend, context).catch(errorText);
  if (typeof cluster === "string") return about("Cluster", fails(cluster));
  const preflight = { api: cluster.api, stack };
  const optional: typeof clusterChecks = options.ldap === true ? [["LDAP", ldapFindings]] : [];
  const found = [...clusterChecks, ...optional].map(async ([title, check]) => {
    try {
      return about(title, ...(await check(preflight)));
    } catch (error) {
      // The API server may reject one request and still serve the others.
      return about(title, warning(`The check couldn't run: ${errorText(error)}`));
    }
  });
  return [
    ...about("Cluster", versionFinding(cluster.name, cluster.version)),
    ...about("Image", ...(await deliveryFindings(stack.images, cluster))),
    ...(await Promise.all(found)).flat(),
  ];
}

// The pod's SSH server and maintenance agent are native sidecars, which need this version.
const minVersion = "1.29";

/** Checks the cluster's version, such as "v1.34.1+k3s1". */
export function versionFinding(name: string, gitVersion: string): Finding {
  const version = /[0-9]+\.[0-9]+(\.[0-9]+)?/.exec(gitVersion)?.[0] ?? "0.0";
  return isAtLeast(version, minVersion)
    ? ok(`Kubernetes ${version}, ${name}.`)
    : fails(
        `${name} runs Kubernetes ${version}, but the pod's sidecars need ${minVersion}. Upgrade the cluster.`,
      );
}
