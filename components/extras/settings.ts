import { checkResources, type DaemonSettings, listEnabledDaemons, portTable } from "../daemons";
import { checkAnnotations, getDataClaimName } from "../kubernetes";
import { claimSuffix, type StorageSettings } from "../storage";
import {
  checkFields,
  checkResolved,
  dnsLabelRule,
  getIfKnown,
  objectNameRule,
  type Problems,
  rejectSecret,
  type Rule,
} from "../validation";
import type { ExtraVariable, ExtraVolume, PodExtras, Sidecar } from "./args";
import {
  checkCsiSource,
  checkPort,
  checkVariable,
  checkVariableSource,
  imageRule,
  nfsRules,
} from "./kubernetesFields";
import {
  absolutePathRule,
  isInHome,
  isWithin,
  logsVolume,
  mountPathRule,
  parseDatastoreId,
  reservedContainers,
  reservedPorts,
  variableNameRule,
} from "./reserved";

export interface VolumeSettings extends ExtraVolume {
  readonly containers: string[];
  /** ID of the datastore that the volume stores. */
  readonly datastore: string | undefined;
}

export interface ExtrasSettings extends Required<PodExtras> {
  readonly volumes: VolumeSettings[];
  readonly env: (ExtraVariable & { readonly containers: string[] })[];
}

/** The services that run drivers and hooks, and that copy images. */
const defaultContainers = ["oned", "hem", "sshd"];

const sources = ["existingClaim", "existingConfigMap", "existingSecret", "nfs", "csi"] as const;

const volumeNameRule: Rule<string> = (name) => {
  if (name === logsVolume) return "is the name of the front-end's logs. Use another name.";
  return name.length > 57 ? "is too long. Use at most 57 characters." : dnsLabelRule(name);
};

const subPathRule: Rule<string> = (path) =>
  absolutePathRule(`/${path}`) && 'is not a normalized relative path. Use a path such as "images".';

/** Validates each entry of `pod` by itself, and applies defaults. */
export function resolveExtras(problems: Problems, pod: PodExtras = {}): ExtrasSettings {
  const { volumes = [], env = [], sidecars = [], annotations = {} } = pod;
  const volumeNames = [logsVolume, ...volumes.map(({ name }) => name)];
  return {
    annotations,
    volumes: volumes.map((volume, index) =>
      resolveVolume(problems, `pod.volumes[${index}]`, volume),
    ),
    env: env.map((variable, index) => resolveVariable(problems, `pod.env[${index}]`, variable)),
    sidecars: sidecars.map((sidecar, index) =>
      resolveSidecar(problems, `pod.sidecars[${index}]`, sidecar, volumeNames),
    ),
  };
}

function resolveVolume(problems: Problems, path: string, volume: ExtraVolume): VolumeSettings {
  const datastore = parseDatastoreId(volume.mountPath);
  const given = sources.filter((source) => volume[source] !== undefined);
  if (given.length > 1) {
    problems.addWithoutValue(path, `sets ${given.join(" and ")}. Set only one.`, "Conflict");
  }
  if (datastore !== undefined && !isPersistent(volume)) {
    const violation =
      "is a datastore, whose images must outlive the pod. Set `existingClaim` or `nfs`.";
    problems.add(`${path}.mountPath`, volume.mountPath, violation, "Conflict");
  }
  if (datastore !== undefined && volume.containers !== undefined) {
    const violation =
      "can't be set for a datastore, which every service that uses it must mount. Remove it.";
    problems.addWithoutValue(`${path}.containers`, violation, "Conflict");
  }
  const unused = (["containers", "readOnly", "subPath"] as const).find((key) => key in volume);
  if (volume.mountPath === undefined && unused !== undefined) {
    const violation = "has no effect without `mountPath`. Set `mountPath`, or remove it.";
    problems.addWithoutValue(`${path}.${unused}`, violation, "Conflict");
  }
  const checked = checkFields(problems, path, volume, {
    name: volumeNameRule,
    mountPath: mountPathRule,
    subPath: subPathRule,
    existingClaim: objectNameRule,
    existingConfigMap: objectNameRule,
    existingSecret: objectNameRule,
    nfs: nfsRules,
  });
  checkResolved(problems, `${path}.csi`, volume.csi, checkCsiSource);
  return { containers: defaultContainers, readOnly: false, ...checked, datastore };
}

/** Returns true if a volume's files outlive the pod. */
export function isPersistent({ existingClaim, nfs }: ExtraVolume): boolean {
  return existingClaim !== undefined || nfs !== undefined;
}

function resolveVariable(problems: Problems, path: string, variable: ExtraVariable) {
  const { name, value, valueFrom, containers = defaultContainers } = variable;
  problems.check(`${path}.name`, name, variableNameRule);
  if ((value === undefined) === (valueFrom === undefined)) {
    const code = value === undefined ? "Required" : "Conflict";
    problems.addWithoutValue(path, "must set exactly one of `value` and `valueFrom`.", code);
  }
  checkResolved(problems, `${path}.valueFrom`, valueFrom, checkVariableSource);
  const advice = "would be visible in the pod's spec. Put it in a Secret, and use `valueFrom`.";
  const checked =
    value === undefined ? {} : { value: rejectSecret(`${path}.value`, value, advice) };
  // Any string is valid, but an Output may resolve to another type.
  return checkFields(
    problems,
    path,
    { ...variable, ...checked, containers },
    { value: () => undefined },
  );
}

function resolveSidecar(
  problems: Problems,
  path: string,
  sidecar: Sidecar,
  volumeNames: readonly string[],
): Sidecar {
  checkResources(problems, `${path}.resources`, sidecar.resources ?? {});
  checkSidecarLists(problems, path, sidecar);
  const taken = "is used by the front-end. Use another one.";
  const isOwnPortName = (name: string) =>
    name === "metrics" || portTable.some((port) => port.name === name);
  return checkFields(problems, path, sidecar, {
    name: (name) => (reservedContainers.includes(name) ? taken : dnsLabelRule(name)),
    image: imageRule,
    ports: {
      name: (name) => (isOwnPortName(name) ? taken : undefined),
      containerPort: (port) => (reservedPorts.includes(port) ? taken : undefined),
    },
    volumeMounts: {
      name: (name) =>
        volumeNames.includes(name)
          ? undefined
          : `is not in \`pod.volumes\`. Use one of ${volumeNames.join(", ")}.`,
      mountPath: absolutePathRule,
      subPath: subPathRule,
    },
  });
}

function checkSidecarLists(problems: Problems, path: string, sidecar: Sidecar): void {
  const { env = [], ports = [], volumeMounts = [] } = sidecar;
  for (const [index, variable] of env.entries()) {
    checkResolved(problems, `${path}.env[${index}]`, variable, checkVariable);
  }
  for (const [index, port] of ports.entries()) {
    checkResolved(problems, `${path}.ports[${index}]`, port, checkPort);
  }
  rejectDuplicates(problems, `${path}.env`, "name", env);
  rejectDuplicates(problems, `${path}.volumeMounts`, "mountPath", volumeMounts);
  rejectDuplicates(problems, `${path}.ports`, "name", ports);
  for (const key of ["containerPort", "hostPort"] as const) {
    rejectDuplicates(problems, `${path}.ports`, key, ports, (a, b) => {
      const isSameAddress = key === "containerPort" || a.hostIP === b.hostIP;
      const isSameProtocol = (a.protocol ?? "TCP") === (b.protocol ?? "TCP");
      return Boolean(a[key]) && a[key] === b[key] && isSameProtocol && isSameAddress;
    });
  }
}

/** Settings that can conflict with `pod`. */
interface RelatedSettings extends DaemonSettings {
  readonly name: string;
  readonly pod: ExtrasSettings;
  readonly annotations: ExtrasSettings["annotations"];
  readonly createNamespace: boolean;
  readonly expose: { readonly hostNetwork: boolean };
  readonly storage: StorageSettings;
}

/** Checks the entries of `pod` against each other, and against the services and volumes of the front-end. */
export function checkExtras(problems: Problems, settings: RelatedSettings): void {
  const { volumes, env, sidecars, annotations } = settings.pod;
  checkAnnotations(problems, "pod.annotations", annotations, settings.annotations);
  const sharesContainer = (a: { containers: string[] }, b: { containers: string[] }) =>
    a.containers.some((name) => b.containers.includes(name));
  const overlaps = ({ mountPath: a }: ExtraVolume, { mountPath: b }: ExtraVolume) =>
    a !== undefined && b !== undefined && (isWithin(a, b) || isWithin(b, a));
  rejectDuplicates(problems, "pod.volumes", "name", volumes);
  rejectDuplicates(problems, "pod.volumes", "mountPath", volumes, overlaps);
  rejectDuplicates(
    problems,
    "pod.env",
    "name",
    env,
    (a, b) => a.name === b.name && sharesContainer(a, b),
  );
  rejectDuplicates(problems, "pod.sidecars", "name", sidecars);
  for (const [index, sidecar] of sidecars.entries()) {
    if (settings.expose.hostNetwork) checkHostPorts(problems, `pod.sidecars[${index}]`, sidecar);
  }
  for (const [index, variable] of env.entries()) {
    checkContainers(problems, `pod.env[${index}]`, variable, settings);
  }
  for (const [index, volume] of volumes.entries()) {
    checkContainers(problems, `pod.volumes[${index}]`, volume, settings);
    checkVolumeUse(problems, `pod.volumes[${index}]`, volume, settings);
  }
}

function rejectDuplicates<T>(
  problems: Problems,
  list: string,
  key: keyof T & string,
  entries: readonly T[],
  collides = (a: T, b: T) => a[key] !== undefined && a[key] === b[key],
): void {
  for (const [index, entry] of entries.entries()) {
    const first = entries.slice(0, index).findIndex((other) => collides(entry, other));
    if (first < 0) continue;
    const violation = `collides with ${list}[${first}]. Change one of the two.`;
    problems.add(`${list}[${index}].${key}`, entry[key], violation, "Duplicate");
  }
}

function checkHostPorts(problems: Problems, path: string, { ports = [] }: Sidecar): void {
  for (const [index, port] of ports.entries()) {
    const hostPort = getIfKnown(port.hostPort);
    if (!hostPort || hostPort === (getIfKnown(port.containerPort) ?? hostPort)) continue;
    const violation = "must equal `containerPort` with `expose.hostNetwork`. Remove it.";
    problems.add(`${path}.ports[${index}].hostPort`, hostPort, violation, "Conflict");
  }
}

function checkContainers(
  problems: Problems,
  path: string,
  { containers, mountPath = "" }: { readonly containers: string[]; readonly mountPath?: string },
  settings: DaemonSettings,
): void {
  if (containers === defaultContainers) return;
  // A confined service has a read-only home, in which a mount point can't be created.
  const allowed: string[] = listEnabledDaemons(settings)
    .filter(({ runsWith }) => runsWith === undefined)
    .filter(({ confinement }) => confinement === undefined || !isInHome(mountPath))
    .map(({ name }) => name);
  const unknown = containers.length === 0 ? "" : containers.find((name) => !allowed.includes(name));
  if (unknown === undefined) return;
  const violation = `is not an enabled service that can get this entry. Use ${allowed.join(", ")}.`;
  problems.add(`${path}.containers`, unknown, violation, "NotSupported");
}

function checkVolumeUse(
  problems: Problems,
  path: string,
  volume: VolumeSettings,
  { name, pod, storage, createNamespace, expose }: RelatedSettings,
): void {
  const ownClaims = [
    ...[0, 1, 2, 3, 4].map((ordinal) => getDataClaimName(name, ordinal)),
    ...[claimSuffix.datastores, "-backup", "-vm-backup"].map((suffix) => name + suffix),
    getDataClaimName(`${name}-database`),
    storage.existingClaim,
    storage.datastores?.existingClaim,
  ];
  const claim = getIfKnown(volume.existingClaim ?? "");
  if (claim !== undefined && ownClaims.includes(claim)) {
    const violation = "is one of the front-end's own PVCs. Use another PVC.";
    problems.add(`${path}.existingClaim`, claim, violation, "Conflict");
  }
  if (volume.nfs !== undefined && createNamespace && !expose.hostNetwork) {
    const violation =
      'is forbidden by the namespace\'s "restricted" Pod Security Standard. Create a PersistentVolume and a PVC for the export, as in docs/hosts/shared-storage.md, and set `existingClaim`.';
    problems.addWithoutValue(`${path}.nfs`, violation, "NotSupported");
  }
  const mounts = pod.sidecars.flatMap(({ volumeMounts = [] }) => volumeMounts);
  if (volume.mountPath === undefined && !mounts.some((mount) => mount.name === volume.name)) {
    const violation =
      "is required, because no sidecar mounts the volume. Set it, or remove the volume.";
    problems.addWithoutValue(`${path}.mountPath`, violation, "Required");
  }
}
