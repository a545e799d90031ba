import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Endpoints } from "../daemons";
import type { Runtime } from "../image";
import type { Scope } from "../kubernetes";
import { auto } from "../validation";
import { type Addresses, resolveAddresses } from "./addresses";
import { clientName } from "./clientName";
import { endpointsOf } from "./endpoints";
import type { Server } from "./policy/destinations";
import { createPolicy, policySpec } from "./policy/networkPolicy";
import { createFirstEndpoint } from "./service/placeholderPod";
import { createHeadlessService, createServices } from "./service/services";
import type { NetworkSettings } from "./settings";
import { proxyEntries } from "./tproxy";

type EnvVar = k8s.types.input.core.v1.EnvVar;

/** Services and addresses of the front-end. */
export interface Network extends Addresses {
  /** Gives the pod its DNS name. */
  readonly headlessService: k8s.core.v1.Service;
  /** Services that clients and hypervisors connect to. */
  readonly services: readonly k8s.core.v1.Service[];
  /** Addresses of the daemons, for clients. */
  readonly endpoints: pulumi.Output<Endpoints>;
  /** Variables of `prepare`, which writes them into OpenNebula's files. */
  readonly env: EnvVar[];
}

/** Creates Services and NetworkPolicy. `servers` are the external servers that the pods connect to. */
export function createNetwork(
  scope: Scope,
  runtime: Runtime,
  settings: NetworkSettings,
  servers: pulumi.Input<readonly pulumi.Input<Server>[]>,
): Network {
  const headlessService = createHeadlessService(scope, settings);
  const services = createServices(scope, settings);
  createFirstEndpoint(scope, runtime, settings);
  const addresses = resolveAddresses(scope, settings, services);
  createPolicy(scope, settings.access, scope.name, policySpec(settings, servers));
  return {
    ...addresses,
    headlessService,
    services,
    endpoints: endpointsOf(settings, clientName(settings, addresses.clientAddress)),
    env: networkEnvironment(settings, addresses),
  };
}

/** The addresses for OpenNebula's files. An empty variable leaves the packaged value as it is. */
export function networkEnvironment(
  settings: Pick<NetworkSettings, "monitorPort" | "tproxy">,
  addresses: Addresses,
): EnvVar[] {
  return [
    { name: "OPENNEBULA_HOSTNAME", value: emptyIfAuto(addresses.hostname) },
    { name: "OPENNEBULA_MONITOR_ADDRESS", value: emptyIfAuto(addresses.monitorAddress) },
    { name: "OPENNEBULA_MONITOR_PORT", value: String(settings.monitorPort) },
    { name: "OPENNEBULA_ONEGATE_ENDPOINT", value: addresses.onegateEndpoint },
    { name: "OPENNEBULA_TPROXY", value: proxyEnvironment(settings, addresses) },
  ];
}

/** The entries of the transparent proxy in JSON, as hypervisors receive them; "" without any. */
export function proxyEnvironment(
  { tproxy }: Pick<NetworkSettings, "tproxy">,
  { onegateRemoteAddr }: Pick<Addresses, "onegateRemoteAddr">,
): pulumi.Output<string> {
  const entries = proxyEntries(tproxy, onegateRemoteAddr);
  return entries.length === 0 ? pulumi.output("") : pulumi.jsonStringify(entries);
}

/** An address as the image takes it: "auto" is OpenNebula's own choice, so nothing is set. */
export function emptyIfAuto(address: pulumi.Output<string>): pulumi.Output<string> {
  return address.apply((text) => (text === auto ? "" : text));
}
