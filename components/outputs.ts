import * as pulumi from "@pulumi/pulumi";
import { buildEnrollCommand, buildHostSetupScript, buildPrepareCommand } from "./hypervisors";
import { getSelectorLabels } from "./kubernetes";
import type { RunningFrontEnd, StepContext } from "./steps";

interface DeployedFrontEnd extends Pick<
  RunningFrontEnd,
  "network" | "credentials" | "statefulSet" | "start"
> {
  readonly tls: { readonly caCertificate: pulumi.Output<string> };
}

export function buildOutputs(
  { scope, settings, runtime }: StepContext,
  frontEnd: DeployedFrontEnd,
) {
  const { network, credentials, tls, start } = frontEnd;
  const { endpoints } = network;
  const { oneadminPassword } = credentials;
  const { version, enrolment, recovery: { lease = false } = {} } = settings;
  const script = buildHostSetupScript({ version, ...enrolment, lease }, network, credentials);
  // Make `providerConfig` depend on the front-end, so that Pulumi creates OpenNebula resources after it and deletes
  // them first.
  const dependencyIds = [start, ...network.services].map(({ id }) => id);
  const providerConfig = pulumi
    .all([endpoints, pulumi.secret(oneadminPassword), pulumi.all(dependencyIds)])
    .apply(([{ xmlrpc, oneflow }, password]): ProviderConfig => ({
      endpoint: xmlrpc,
      ...(oneflow === undefined ? {} : { flowEndpoint: oneflow }),
      username: "oneadmin",
      password,
      // The provider has no argument for a CA, and no workstation can trust this one before the first update.
      ...(settings.tls?.hasDefaultSource === true && { insecure: true }),
    }));
  return {
    hostname: network.hostname,
    monitorAddress: network.monitorAddress,
    endpoints,
    sshPublicKey: credentials.ssh.inUse.publicKey,
    sshHostKey: credentials.host.inUse.publicKey,
    enrolCommand: buildEnrollCommand(network, credentials),
    prepareCommand: buildPrepareCommand(script),
    hostScript: script,
    oneadminPassword,
    providerConfig,
    caCertificate: tls.caCertificate,
    imageReference: runtime.image,
    resourceNames: listResourceNames(frontEnd),
    podSelector: pulumi.output(getSelectorLabels(scope)),
    // Make the output depend on the Job that waits for the pods, through its URN, which is known even in a preview.
    namespace: pulumi.all([scope.namespace, start.urn]).apply(([namespace]) => namespace),
  };
}

// Reads the names from the resources, so that whatever uses them is created afterwards.
function listResourceNames({
  network,
  statefulSet,
}: DeployedFrontEnd): pulumi.Output<ResourceNames> {
  const services = [network.headlessService, ...network.services].map(
    ({ metadata }) => metadata.name,
  );
  return pulumi
    .all([
      pulumi.all(services),
      statefulSet.metadata.name,
      statefulSet.spec.template.spec.serviceAccountName,
    ])
    .apply(([[headlessService = "", service = "", udpService], statefulSetName, account]) => ({
      service,
      ...(udpService === undefined ? {} : { udpService }),
      headlessService,
      statefulSet: statefulSetName,
      serviceAccount: account || "default",
    }));
}

/** Names of the front-end's Kubernetes objects, in the component's namespace. */
export interface ResourceNames {
  /** The Service for clients and hypervisors. With several replicas, it selects the leader. */
  service: string;
  /** The Service for UDP monitoring. Omitted unless `expose.layout` is "split". */
  udpService?: string;
  /** The headless Service, which provides the DNS name of each pod. */
  headlessService: string;
  /** The StatefulSet of the front-end pods. */
  statefulSet: string;
  /** The ServiceAccount of the front-end pods. It is "default" unless a feature, such as `replicas`, needs its own. */
  serviceAccount: string;
}

/** Configuration for the OpenNebula provider. The property names match the provider's arguments. */
export interface ProviderConfig {
  /** URL of the XML-RPC API. */
  endpoint: string;
  /** URL of OneFlow. Omitted if OneFlow is disabled. */
  flowEndpoint?: string;
  /** Always "oneadmin". */
  username: string;
  /** Password of oneadmin. */
  password: string;
  /** True if `tls` has no certificate source, so that the provider doesn't verify the certificate. Otherwise omitted. */
  insecure?: boolean;
}
