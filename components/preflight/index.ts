// Verifies that new pods can start before any running pod is stopped.
export { isPermanentStartError } from "./outcome";
export { createPreflight, type Preflight } from "./pod";
export { preflightComponent } from "./podSpec";
