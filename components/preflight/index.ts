// Tries what a new pod needs before an old one is stopped.
export { isFinal } from "./podResult";
export { createTestPod } from "./preflightPod";
