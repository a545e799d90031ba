// Verifies that new pods can start before any running pod is stopped.
export { getVersionAnnotation } from "./imageVersion";
export { isPermanentStartError } from "./outcome";
export { createPreflight } from "./pod";
export { preflightComponent } from "./podSpec";
