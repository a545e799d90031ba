// Inputs that are valid, but do nothing or less than expected in combination with others.
import { daemons, getDaemonSettings } from "./daemons";
import type { Settings } from "./resolve";
import { formatViolation, getIfKnown, isDefault } from "./validation";

/** Returns a warning for each accepted input that doesn't take full effect. */
export function listIneffectiveInputs(settings: Settings): string[] {
  return [
    listHostWarnings(settings),
    listServiceWarnings(settings),
    listReplicaWarnings(settings),
    listVolumeWarnings(settings),
  ].flat();
}

function listHostWarnings({ hypervisors = [] }: Settings): string[] {
  const violation =
    "isn't KVM, but `enrolment.login` and `prepareCommand` install only KVM's packages, and `vmBackup` and `recovery` rely on libvirt. Install the driver's packages on the host yourself.";
  return (getIfKnown(hypervisors) ?? []).flatMap(({ vmDriver }, index) =>
    ["kvm", "qemu"].includes(vmDriver)
      ? []
      : formatViolation(`hypervisors[${index}].vmDriver`, vmDriver, violation),
  );
}

function listServiceWarnings({ services, configurationChanges, tls }: Settings): string[] {
  return daemons.flatMap(({ name, key, configuration, requests, runsWith }) => {
    const { enabled, logLevel, resources } = getDaemonSettings(services, name);
    const hasResources = JSON.stringify(resources) !== JSON.stringify({ requests });
    if (enabled && (runsWith === undefined || tls !== undefined)) return [];
    const reason = enabled ? "without TLS" : `while \`services.${key}.enabled\` is false`;
    return [
      ...(logLevel === undefined ? [] : [`services.${key}.logLevel`]),
      ...(hasResources ? [`services.${key}.resources`] : []),
      ...configurationChanges
        .filter(({ file }) => file === configuration?.file)
        .map(({ input }) => input),
    ].map((input) => `${input} has no effect ${reason}. Remove it.`);
  });
}

function listReplicaWarnings({ replicas, raft }: Settings): string[] {
  return Object.entries(replicas === 1 ? raft : {})
    .filter(([key, value]) => !isDefault(`raft.${key}`, value))
    .map(([key]) => `raft.${key} has no effect with one replica. Remove it, or set \`replicas\`.`);
}

function listVolumeWarnings({ storage, backup, vmBackup }: Settings): string[] {
  const volumes = {
    storage,
    "storage.datastores": storage.datastores,
    "backup.repository.volume": backup?.repository.volume,
    "vmBackup.repository.volume": vmBackup?.repository.volume,
  };
  // An existing backup volume has no computed size.
  const defaults: Record<string, string> = { "backup.repository.volume": "storage" };
  return Object.entries(volumes).flatMap(([path, volume]) =>
    volume?.existingClaim === undefined || isDefault(`${defaults[path] ?? path}.size`, volume.size)
      ? []
      : `${path}.size has no effect with \`existingClaim\`. Remove it, and resize the PVC itself.`,
  );
}
