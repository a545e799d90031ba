// Verifies that new pods can start before any running pod is stopped.
export { isFinal } from "./podResult";
export { createTestPod } from "./preflightPod";
