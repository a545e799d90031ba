// Tries what a new pod needs before an old one is stopped.
export { isFinal } from "./outcome";
export { createTestPod } from "./testPod";
