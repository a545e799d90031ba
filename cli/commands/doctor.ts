import { isAtLeast } from "../../components/util";
import { flag } from "../lib/args/spec";
import { getPodSpec } from "../lib/kubernetes/objects";
import {
  addSubject,
  fail,
  formatPreflightFindings,
  getPreflightExitCode,
  pass,
  type PreflightContext,
  type PreflightFinding,
  type TitledFinding,
  warn,
} from "../lib/preflight/check";
import { checkAvailability } from "../lib/preflight/cluster/availability";
import { checkCapacity } from "../lib/preflight/cluster/capacity";
import { checkNamespaces, checkQuotas } from "../lib/preflight/cluster/namespaces";
import { checkPermissions } from "../lib/preflight/cluster/rbac";
import { checkStorage } from "../lib/preflight/cluster/storage";
import { checkDocker } from "../lib/preflight/docker";
import { checkImageDelivery, checkImageExists, checkPushAccess } from "../lib/preflight/images";
import { checkCertificates, checkIssuers } from "../lib/preflight/network/certificates";
import { checkIngress } from "../lib/preflight/network/ingress";
import { checkLdap } from "../lib/preflight/network/ldap";
import { checkNetworkPolicies } from "../lib/preflight/network/networkPolicies";
import { checkLoadBalancer, checkSshPort, checkSysctl } from "../lib/preflight/network/services";
import { checkPulumiCli, checkStateBackend } from "../lib/preflight/pulumi";
import type { ExecOptions } from "../lib/pulumi/cli/runner";
import type { CommandContext } from "../lib/pulumi/commandContext";
import { findStackBackend, openCluster } from "../lib/pulumi/connection";
import { listDesiredObjects, type DesiredState } from "../lib/pulumi/desiredState";
import {
  createStackCommand,
  jsonOption,
  stackOption,
  type StackOptions,
} from "../lib/pulumi/options";
import type { Backend } from "../lib/pulumi/state/backend";
import { getErrorMessage } from "../lib/util/errors";
import { formatJson } from "../lib/util/json";
import { listKnownItems } from "../lib/util/serialized";

const spec = {
  name: "doctor",
  description:
    "Check the prerequisites of `up`, and report what is missing and how to fix it. Changes nothing.",
  example: "--stack live",
  options: {
    stack: stackOption,
    ldap: flag("also test the running front-end's connections to its LDAP servers"),
    json: jsonOption,
  },
  notes: "Exit codes: 0 no check failed, 1 a check failed, 2 invalid options.",
} as const;

export const runDoctor = createStackCommand(spec, async (options, context) => {
  const findings = await runPreflightChecks(options, context);
  const text = options.json ? formatJson(findings) : formatPreflightFindings(findings);
  return { text, code: getPreflightExitCode(findings) };
});

type ClusterCheck = (context: PreflightContext) => PreflightFinding[] | Promise<PreflightFinding[]>;

const clusterChecks: readonly (readonly [subject: string, check: ClusterCheck])[] = [
  ["Load balancer", checkLoadBalancer],
  ["Load balancer", checkSshPort],
  ["Sysctl", checkSysctl],
  ["Storage", checkStorage],
  ["Room", checkCapacity],
  ["Availability", checkAvailability],
  ["Namespace", checkNamespaces],
  ["Namespace", checkNetworkPolicies],
  ["Limits", checkQuotas],
  ["Certificates", checkIssuers],
  ["Certificates", checkCertificates],
  ["Sunstone", checkIngress],
  ["Rights", checkPermissions],
];

interface DoctorOptions extends StackOptions {
  /** Also test the running front-end's connections to its LDAP servers. */
  readonly ldap?: boolean;
}

/** Runs all preflight checks for a stack, without changing anything. */
async function runPreflightChecks(
  options: DoctorOptions,
  context: CommandContext,
): Promise<TitledFinding[]> {
  const { pulumi, execOptions } = context;
  const backend = findStackBackend(options, context);
  const [engine, state, stack] = await Promise.all([
    checkPulumiCli(pulumi, execOptions, options.requiredEngine),
    checkStateBackend(backend),
    context.evaluate(options),
  ]);
  const [images, cluster] = await Promise.all([
    getDockerEnvironment(backend, execOptions).then((env) => checkImages(stack, env)),
    checkCluster(options, stack, backend, context),
  ]);
  return [...addSubject("Engine", engine), ...addSubject("State", state), ...images, ...cluster];
}

/** Returns the Docker provider's environment during an update. The `docker:host` setting overrides DOCKER_HOST. */
async function getDockerEnvironment(
  backend: Promise<Backend | undefined>,
  execOptions: ExecOptions,
): Promise<NodeJS.ProcessEnv> {
  const found = await backend.catch(() => undefined);
  const env = found?.configuration?.env ?? execOptions.env;
  const host = found?.configuration?.values["docker:host"]?.value;
  return host === undefined ? env : { ...env, DOCKER_HOST: host };
}

async function checkImages(
  { images, resources }: DesiredState,
  env: NodeJS.ProcessEnv,
): Promise<TitledFinding[]> {
  const { finding, insecure } = await checkDocker(images, env);
  const pushed = await checkPushAccess(images, insecure, env);
  const containers = listDesiredObjects({ resources }, "StatefulSet").flatMap((statefulSet) =>
    listKnownItems(getPodSpec(statefulSet).containers),
  );
  const existing = new Set(containers.flatMap((container) => container.image || []));
  for (const { name } of images) existing.delete(name);
  const found = await Promise.all([...existing].map((image) => checkImageExists(image, env)));
  return [...addSubject("Docker", finding), ...addSubject("Registry", ...pushed, ...found)];
}

async function checkCluster(
  options: DoctorOptions,
  stack: DesiredState,
  backend: Promise<Backend | undefined>,
  context: CommandContext,
): Promise<TitledFinding[]> {
  const cluster = await openCluster(options, stack, backend, context).catch(getErrorMessage);
  if (typeof cluster === "string") return addSubject("Cluster", fail(cluster));
  const preflight = { api: cluster.api, stack };
  const optional: typeof clusterChecks = options.ldap === true ? [["LDAP", checkLdap]] : [];
  const found = [...clusterChecks, ...optional].map(async ([title, check]) => {
    try {
      return addSubject(title, ...(await check(preflight)));
    } catch (error) {
      // Report a failed check as a warning and go on, because the API server may still serve the other checks.
      return addSubject(title, warn(`The check couldn't run: ${getErrorMessage(error)}`));
    }
  });
  return [
    ...addSubject("Cluster", checkKubernetesVersion(cluster.name, cluster.version)),
    ...addSubject("Image", ...(await checkImageDelivery(stack.images, cluster))),
    ...(await Promise.all(found)).flat(),
  ];
}

// Oldest supported Kubernetes version. The front-end's pod uses native sidecar containers, which require it.
const minVersion = "1.29";

/** Checks the cluster's version, such as "v1.34.1+k3s1". */
export function checkKubernetesVersion(name: string, gitVersion: string): PreflightFinding {
  const version = /[0-9]+\.[0-9]+(\.[0-9]+)?/.exec(gitVersion)?.[0] ?? "0.0";
  // https://github.com/kubernetes/kubernetes/issues/137409
  if (/^1\.35\.[0-3]$/.test(version)) {
    return warn(
      `${name} runs Kubernetes ${version}, which doesn't replace a StatefulSet's unready pod, so an update can't repair a broken front-end or database. Upgrade the cluster to 1.35.4 or newer.`,
    );
  }
  return isAtLeast(version, minVersion)
    ? pass(`Kubernetes ${version}, ${name}.`)
    : fail(
        `${name} runs Kubernetes ${version}, but the pod's sidecars need ${minVersion}. Upgrade the cluster.`,
      );
}
