// Passes `monitorAddress` and `tproxy` to the pods. docker/library/configuration/addresses.sh applies them.
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  buildObjectMetadata,
  findLive,
  type LiveFrontEnd,
  getReplaceableOptions,
  type Scope,
  withDependencies,
} from "../kubernetes";
import {
  buildHostAddresses,
  type Network,
  type NetworkSettings,
  serializeProxyEntries,
} from "../network";
import { awaitKnownString } from "../pulumiInternals";
import { getArray, getString, hasCapability } from "../util";
import type { PodPart } from "./parts";

/** Suffixes of the ConfigMaps' names, in the order in which an update replaces them. */
export const addressesSuffix = { staged: "-addresses-staged", current: "-addresses" } as const;

/** Key of the addresses in the ConfigMaps. */
export const addressesKey = "addresses.json";

/** Variables of `prepare` that hold the addresses for an image that reads them only when the pod starts. */
const addressVariables = ["OPENNEBULA_MONITOR_ADDRESS", "OPENNEBULA_TPROXY"] as const;

/** Value of those variables in a pod that follows the ConfigMaps instead. An earlier image rejects it. */
export const fromConfigMap = "(ConfigMap)";

const mount = { name: "addresses", mountPath: "/etc/opennebula/addresses", readOnly: true };

/** Returns true for the path of a StatefulSet's field whose value depends on whether the image follows the ConfigMaps. */
export function isAddressVariablePath(path: string): boolean {
  return addressVariables.some((name) => path.includes(`[prepare].env[${name}]`));
}

/** What is known about the front-end's image. */
export interface ImageFacts {
  readonly reference: pulumi.Input<string>;
  /** True if this release builds the image, or has published it. */
  readonly isOwn: boolean;
  /** The API version that the image has reported, or undefined if no preflight pod has run it. */
  readonly apiVersion: Promise<number | undefined>;
}

/** The part of the pod that receives the addresses. */
export interface HostAddressesPart extends PodPart {
  /** The ConfigMap that the pods read while the current one doesn't exist. */
  readonly staged: k8s.core.v1.ConfigMap;
  /** The content of both ConfigMaps. */
  readonly text: pulumi.Output<string>;
}

/** Stages the addresses. Unless the image is known to follow the ConfigMaps, a change restarts the pods. */
export function stageHostAddresses(
  scope: Scope,
  settings: NetworkSettings,
  network: Network,
  image: ImageFacts,
): HostAddressesPart {
  const addresses = buildHostAddresses(settings, network);
  const text = pulumi.interpolate`${pulumi.jsonStringify(addresses)}\n`;
  // Pulumi deletes a ConfigMap with a fixed name before it runs the guards and creates the replacement. With two, which
  // are replaced in turn, a pod can still start after a rejected or killed update.
  const staged = createConfigMap(scope, addressesSuffix.staged, text);
  // The last source that exists wins. With Outputs as names, Pulumi could delete the StatefulSet along with a ConfigMap.
  const sources = Object.values(addressesSuffix).map((suffix) => ({
    configMap: { name: scope.name + suffix, optional: true },
  }));

  const reloads = pulumi.output(canReload(scope, image));
  const buildVariable = (name: string, value: pulumi.Input<string>) => ({
    name,
    value: reloads.apply((follows) => pulumi.output(follows ? fromConfigMap : value)),
  });
  const [monitorVariable, proxyVariable] = addressVariables;
  const env = [
    buildVariable(monitorVariable, addresses.monitorAddress),
    buildVariable(proxyVariable, serializeProxyEntries(settings, network)),
  ];
  return {
    staged,
    text,
    volumes: [{ name: mount.name, projected: { defaultMode: 0o440, sources } }],
    prepare: { env, volumeMounts: [mount] },
    sshd: { volumeMounts: [mount] },
  };
}

/** Puts the staged addresses into effect once the StatefulSet's guards have accepted the update. Each change has another UID. */
export function commitHostAddresses(
  scope: Scope,
  { text }: HostAddressesPart,
  statefulSet: k8s.apps.v1.StatefulSet,
): k8s.core.v1.ConfigMap {
  return createConfigMap(withDependencies(scope, statefulSet), addressesSuffix.current, text);
}

function createConfigMap(scope: Scope, suffix: string, text: pulumi.Input<string>) {
  const name = scope.name + suffix;
  const args = { metadata: buildObjectMetadata(name, scope), data: { [addressesKey]: text } };
  // The provider's `enableConfigMapMutable` would keep the UID.
  const opts = {
    ...getReplaceableOptions(scope),
    replaceOnChanges: ["data"],
    deleteBeforeReplace: true,
  };
  return new k8s.core.v1.ConfigMap(name, args, opts);
}

/** Returns true if the image is known to apply changed addresses while it runs. */
export async function canReload(frontEnd: LiveFrontEnd, image: ImageFacts): Promise<boolean> {
  if (image.isOwn) return true;
  const version = await image.apiVersion;
  if (version !== undefined) return hasCapability(version, "addressReload");
  // A preflight pod that is only previewed, or has failed, must not change the pods of an unchanged image.
  const { object } = await findLive(frontEnd, "StatefulSet", frontEnd.name);
  const reference = await awaitKnownString(image.reference);
  return getArray(object, "spec", "template", "spec", "initContainers")
    .filter((container) => getString(container, "image") === reference)
    .flatMap((container) => getArray(container, "env"))
    .some((variable) => getString(variable, "value") === fromConfigMap);
}
