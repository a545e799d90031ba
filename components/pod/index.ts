// The front-end pod, its StatefulSet, and the Job that waits for it. Features plug in through `PodPart`.
export { buildDaemonContainer, podNameVariable } from "./pod";
export { type ContainerPart, type PodPart, type RolloutGuard, buildTimeZonePart } from "./part";
export { buildSshClientEnv, sshClientMounts, buildSshClientVolumes } from "./sshClient";
export { createStartJob, resolveStartTimeout, startComponent } from "./start";
export { createStatefulSet, type FrontEnd } from "./statefulset";
