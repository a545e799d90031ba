// The front-end pod, its StatefulSet, and the Job that waits for it. Features add containers through `PodPart`.
export { buildDaemonContainer, type PodCore, podNameVariable } from "./podSpec";
export {
  type ContainerPart,
  type PodPart,
  type RolloutGuard,
  buildTimeZonePart,
  getPodAnnotations,
} from "./parts";
export { publicRunMount, servedCertificate } from "./confinement";
export {
  buildDrainPart,
  type DrainSettings,
  getRolloutDrainSeconds,
  parseDrainSeconds,
  pauseCommand,
} from "./drain";
export * from "./hostAddresses";
export { createStartJob, startComponent } from "./startJob";
export { createStatefulSet, type FrontEnd } from "./statefulset";
export { resolvePodArgs } from "./settings";
export { buildSshClient, type SshServer } from "./sshClient";
