// The front-end pod, its StatefulSet, and the Job that waits for it. Features plug in through `PodPart`.
export { daemonContainer, podNameVariable } from "./pod";
export { type ContainerPart, type PodPart, type RolloutGuard, timeZonePart } from "./part";
export { sshClientEnvironment, sshClientMounts, sshClientVolumes } from "./sshClient";
export { createStartJob, resolveStartTimeout, startComponent } from "./start";
export { createStatefulSet, type FrontEnd } from "./statefulset";
