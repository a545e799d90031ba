// Passes `monitorAddress` and `tproxy` to the pods. docker/library/configuration/addresses.sh applies them.
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  buildObjectMetadata,
  getReplaceableOptions,
  type Scope,
  withDependencies,
} from "../kubernetes";
import { buildHostAddresses, type Network, type NetworkSettings } from "../network";
import type { PodPart } from "./parts";

/** Suffixes of the ConfigMaps' names, in the order in which an update replaces them. */
export const addressesSuffix = { staged: "-addresses-staged", current: "-addresses" } as const;

/** Key of the addresses in the ConfigMaps. */
export const addressesKey = "addresses.json";

const mount = { name: "addresses", mountPath: "/etc/opennebula/addresses", readOnly: true };

/** The part of the pod that receives the addresses. */
export interface HostAddressesPart extends PodPart {
  /** The ConfigMap that the pods read while the current one doesn't exist. */
  readonly staged: k8s.core.v1.ConfigMap;
  /** The content of both ConfigMaps. */
  readonly text: pulumi.Output<string>;
}

/** Stages the addresses. Running pods apply a change without a restart. */
export function stageHostAddresses(
  scope: Scope,
  settings: NetworkSettings,
  network: Network,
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
  return {
    staged,
    text,
    volumes: [{ name: mount.name, projected: { defaultMode: 0o440, sources } }],
    prepare: { volumeMounts: [mount] },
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
