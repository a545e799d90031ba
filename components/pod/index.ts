// The front-end pod, its StatefulSet, and the Job that waits for it. Features add containers through `PodPart`.
export { buildDaemonContainer, podNameVariable } from "./podSpec";
export { type PodPart, type RolloutGuard, buildTimeZonePart } from "./mergePodFragments";
export { buildSshClientEnv, sshClientMounts, buildSshClientVolumes } from "./sshJobEnvAndVolumes";
export { createStartJob, resolveStartTimeout, startComponent } from "./waitForReadyJob";
export { createStatefulSet, type FrontEnd } from "./statefulset";
